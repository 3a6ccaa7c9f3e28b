/** The real `pacemaker-web`, on a socket that serves a generated CIB and changes its results. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { createPatchset } from '../../src/core/cib/patchset/create.ts';
import { versionOf } from '../../src/core/cib/version.ts';
import { NODE_FOLDER_VARIABLE, pathsOf } from '../../src/core/model/node-paths.ts';
import { elementAt, updateElementAt } from '../../src/core/xml/edit.ts';
import { attribute, element, idOf, withAttributes, type XmlElement } from '../../src/core/xml/element.ts';
import { select, type TreePath } from '../../src/core/xml/select.ts';
import { ClientListener } from '../../src/host/ipc/client-listener.ts';
import { createLargeCib } from '../support/data/large-cib.ts';
import { readMemory, readProcessorMs } from '../support/hosts/process-use.ts';

const ROOT = join(import.meta.dirname, '../..');

export class LargeCluster {
  cib: XmlElement;
  /** The records of all starts. */
  readonly #starts: readonly TreePath[];
  readonly #clients = new Set<number>();
  readonly #listener: ClientListener = new ClientListener(event => {
    if (event.kind !== 'client-request') return;
    if (event.body.kind === 'subscribe') this.#clients.add(event.client);
    this.#listener.reply(event.client, event.request, {
      ok: true,
      output: event.body.kind === 'cib' ? this.cib : element('reply'),
    });
  });
  #server: ChildProcess | undefined;

  constructor({ nodes = 16, resources = 1000 } = {}) {
    this.cib = createLargeCib({ nodes, resources, kind: 'mixed', isRunning: true });
    const selection = select(this.cib, "/cib/status/*/lrm/*/*/*[@operation='start']");
    this.#starts = selection.ok ? selection.matches.map(({ path }) => path) : [];
  }

  /** The resource of the start with the number 0. */
  get watchedResource(): string {
    return idOf(elementAt(this.cib, this.#starts[0]?.slice(0, -1) ?? [])) ?? '';
  }

  /** Returns the address of the page. */
  async start(folder: string): Promise<string> {
    await this.#listener.listen(pathsOf(folder).clientSocket);
    const env = { ...process.env, [NODE_FOLDER_VARIABLE]: folder };
    const server = spawn(join(ROOT, 'bin/pacemaker-web'), ['--port', '0', '--page', join(folder, 'page')], {
      env,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    this.#server = server;
    await Promise.race([once(server.stdout, 'data'), once(server, 'exit')]);
    return readFileSync(pathsOf(folder).webAddressFile, 'utf8').trim();
  }

  stop(): void {
    this.#server?.kill('SIGKILL');
    this.#listener.close();
  }

  readServerUsage(): { readonly memoryMiB: number; readonly processorMs: number } {
    const pid = this.#server?.pid;
    if (pid === undefined) throw new Error('pacemaker-web has not started');
    return { memoryMiB: Math.round(readMemory(pid)), processorMs: readProcessorMs(pid) };
  }

  /** Makes a start pending, or completes it. */
  toggle(number: number): void {
    const before = this.cib;
    const toggleRecord = (record: XmlElement) =>
      withAttributes(
        record,
        attribute(record, 'op-status') === '0'
          ? { 'op-status': -1, 'rc-code': 193 }
          : { 'op-status': 0, 'rc-code': 0 },
      );
    this.cib = withAttributes(updateElementAt(before, this.#starts[number] ?? [], toggleRecord), {
      num_updates: versionOf(before).numUpdates + 1,
    });
    const body = createPatchset(before, this.cib) ?? element('diff');
    for (const client of this.#clients) this.#listener.notify(client, { topic: 'cib', body });
  }

  /** Sends 50 changes a second. Returns the times from changes of the watched resource to the frames that show them. */
  async runChanges(page: Page, seconds: number): Promise<readonly number[]> {
    const [begin, delays] = [performance.now(), [] as number[]];
    let sent = 0;
    const timer = setInterval(() => {
      // On a busy machine, the changes must not starve the test.
      const due = Math.min((performance.now() - begin) / 20, sent + 10);
      for (; sent < due; sent += 1) this.toggle(1 + ((sent >> 1) % (this.#starts.length - 1)));
    }, 20);
    try {
      while (performance.now() - begin < 1000 * seconds) {
        await page.evaluate(`void (window.shown = new Promise(resolve => new MutationObserver((_, observer) => {
          observer.disconnect();
          requestAnimationFrame(() => setTimeout(() => resolve(Date.now())));
        }).observe(document.getElementById('cell/${this.watchedResource}/'), { subtree: true, childList: true })))`);
        const changedAt = Date.now();
        this.toggle(0);
        delays.push((await page.evaluate<number>('shown')) - changedAt);
        await wait(100 + ((37 * delays.length) % 200));
      }
    } finally {
      clearInterval(timer);
    }
    return delays.sort((left, right) => left - right);
  }
}
