/** A user who has only a keyboard. */
import assert from 'node:assert/strict';
import type { Locator } from 'playwright-core';

/** More than any view has controls. */
const MAX_TABS = 120;

const hasFocus = (control: Locator): Promise<boolean> =>
  control.evaluate(element => element === document.activeElement);

/** Whether its middle is on the screen, and no header or panel lies over it. */
const isInSight = (control: Locator): Promise<boolean> =>
  control.evaluate(element => {
    const [{ x, y, width, height }] = element.getClientRects();
    return element.contains(document.elementFromPoint(x + width / 2, y + height / 2));
  });

/** Presses Tab until the control has the focus. */
export async function tabTo(control: Locator): Promise<void> {
  await control.and(control.page().locator(':not(:disabled)')).waitFor();
  for (let tabs = 0; !(await hasFocus(control)); tabs += 1) {
    assert.ok(tabs < MAX_TABS, `Tab does not reach ${control}`);
    await control.page().keyboard.press('Tab');
  }
  assert.ok(await isInSight(control), `${control} has the focus, but is hidden`);
}

export async function activate(control: Locator): Promise<void> {
  await tabTo(control);
  await control.page().keyboard.press('Enter');
}

export async function typeInto(field: Locator, text: string): Promise<void> {
  await tabTo(field);
  await field.page().keyboard.type(text);
}
