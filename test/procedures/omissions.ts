/** A thread loads the source with one change, and runs a part of a sweep, which must notice it. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { test } from 'node:test';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';

interface Omission {
  readonly title: string;
  readonly file: string;
  readonly change: readonly [before: string | RegExp, after: string];
  readonly run: readonly [procedure: string, state: string, faults?: RegExp];
  readonly violation: RegExp;
}

/** `scenarios`: the module in this folder that exports `sweep`. */
export function testOmissions(scenarios: string, omissions: readonly Omission[]): void {
  for (const { title, file, change, run, violation } of omissions)
    test(`the sweep fails if ${title}`, async () => {
      const url = new URL(`../../src/${file}`, import.meta.url);
      const original = readFileSync(url, 'utf8');
      const source = original.replace(...change);
      assert.notEqual(source, original, 'the change no longer fits the source');
      const worker = new Worker(import.meta.filename, {
        workerData: { scenarios, href: url.href, source, run },
        execArgv: [],
      });
      const [violations] = await once(worker, 'message');
      assert.match(violations.join('\n'), violation);
    });
}

if (!isMainThread) {
  const { scenarios, href, source, run } = workerData;
  const [procedure, state, faults] = run;
  registerHooks({
    load: (url, context, load) => ({ ...load(url, context), ...(url === href && { source }) }),
  });
  const { sweep } = await import(scenarios);
  parentPort.postMessage((await sweep(procedure, state, name => faults?.test(name))).violations);
}
