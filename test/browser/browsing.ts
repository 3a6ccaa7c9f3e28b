/** Chromium, and the checks that all tests of the page share. */
import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import axe from 'axe-core';
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core';
import { buildPage } from '../../scripts/build-page.ts';

const executablePath = ['/usr/bin/chromium', '/usr/bin/chromium-browser'].find(existsSync);
export const skip = executablePath === undefined && 'no chromium is installed (Debian: package chromium)';

export const TIMEOUT_MS = 90_000;
const DESKTOP = { width: 1440, height: 900 };
export const PHONE = { width: 390, height: 844 };

export const LAUNCH_OPTIONS = {
  executablePath: executablePath as string,
  args: ['--no-sandbox', '--no-proxy-server', '--disable-gpu'],
};

export async function launchBrowser(context: TestContext, ...args: readonly string[]): Promise<Browser> {
  const browser = await chromium.launch({ ...LAUNCH_OPTIONS, args: [...LAUNCH_OPTIONS.args, ...args] });
  context.after(() => browser.close());
  return browser;
}

/** A temporary folder with the files of the page in `page`. */
export async function createPageFolder(): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'page-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  await buildPage(join(folder, 'page'));
  return folder;
}

/** In a browser profile of its own. */
export async function openPage(
  browser: Browser,
  url: string,
  options: BrowserContextOptions = {},
): Promise<Page> {
  const page = await browser.newPage({
    viewport: DESKTOP,
    reducedMotion: 'reduce',
    locale: 'en-GB',
    ...options,
  });
  page.setDefaultTimeout(TIMEOUT_MS);
  await page.goto(url);
  await page.getByRole('navigation').waitFor();
  return page;
}

export const goTo = (page: Page, name: string): Promise<void> =>
  page.getByRole('navigation').getByRole('link', { name }).click();

export const press = (page: Page, name: string | RegExp): Promise<void> =>
  page.getByRole('button', { name, exact: true }).last().click();

export const waitUntilComplete = (page: Page): Promise<void> =>
  page.locator('[aria-busy="true"]').first().waitFor({ state: 'detached' });

export async function commit(page: Page): Promise<void> {
  await press(page, /^Commit, /);
  await page.getByRole('region', { name: 'Committed', exact: true }).waitFor();
}

/**
 * Checks the present view with axe-core, and that it fits each width. Writes its pictures to `node_modules/.cache/screenshots`, or, with
 * more widths and without colours, to the folder in the environment variable `SCREENSHOTS`.
 */
export async function inspect(page: Page, name: string): Promise<void> {
  const { SCREENSHOTS } = process.env;
  const folder = SCREENSHOTS ?? join(import.meta.dirname, '../../node_modules/.cache/screenshots');
  const save = (variant: string) => page.screenshot({ path: join(folder, `${name}-${variant}.png`) });
  await waitUntilComplete(page);
  for (const width of SCREENSHOTS === undefined ? [390, 1440] : [390, 1024, 1440]) {
    await page.setViewportSize({ ...DESKTOP, width });
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.emulateMedia({ colorScheme });
      await save(`${width}-${colorScheme}`);
    }
    assert.equal(await page.evaluate('document.documentElement.scrollWidth'), width, `${name} is too wide`);
  }
  await assertNoViolations(page, name);
  if (SCREENSHOTS === undefined) return;
  const tools = await page.context().newCDPSession(page);
  await tools.send('Emulation.setEmulatedVisionDeficiency', { type: 'achromatopsia' });
  await save('1440-grey');
  await tools.send('Emulation.setEmulatedVisionDeficiency', { type: 'none' });
}

/** Only with `SCREENSHOTS`, because each view costs seconds: light pictures of a view, and its checks. */
export async function photograph(page: Page, name: string): Promise<void> {
  const { SCREENSHOTS } = process.env;
  if (SCREENSHOTS === undefined) return;
  await waitUntilComplete(page);
  for (const width of [390, 1440]) {
    await page.setViewportSize({ ...DESKTOP, width });
    await page.screenshot({ path: join(SCREENSHOTS, `${name}-${width}-light.png`) });
    assert.equal(await page.evaluate('document.documentElement.scrollWidth'), width, `${name} is too wide`);
  }
  assert.deepEqual(await listViolations(page), [], name);
}

/** The checks of `inspect` for a page that has the size of a phone, and keeps it. Writes pictures only with `SCREENSHOTS`. */
export async function inspectOnPhone(page: Page, name: string): Promise<void> {
  const { SCREENSHOTS } = process.env;
  await waitUntilComplete(page);
  for (const colorScheme of ['dark', 'light'] as const) {
    await page.emulateMedia({ colorScheme });
    if (SCREENSHOTS !== undefined)
      await page.screenshot({ path: join(SCREENSHOTS, `${name}-${PHONE.width}-${colorScheme}.png`) });
    await assertNoViolations(page, `${name}, ${colorScheme}`);
  }

  const tooWide = await page
    .locator('html, dialog, .panel')
    .evaluateAll(boxes => boxes.filter(box => box.scrollWidth > box.clientWidth).map(box => box.localName));
  assert.deepEqual(tooWide, [], `${name} is too wide`);
}

/** A view that changes during the check can give a false finding, so a finding must be repeatable. */
export async function assertNoViolations(page: Page, name: string): Promise<void> {
  if ((await listViolations(page)).length > 0) assert.deepEqual(await listViolations(page), [], name);
}

async function listViolations(page: Page): Promise<readonly string[]> {
  await waitUntilComplete(page);
  if (await page.evaluate('typeof axe === "undefined"')) await page.evaluate(axe.source);
  const violations = await page.evaluate<axe.Result[]>(
    'axe.run({ preload: false, resultTypes: ["violations"] }).then(result => result.violations)',
  );
  return violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`);
}
