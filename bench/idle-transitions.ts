/**
 * The processor time of the DC's scheduler thread, with its saved inputs, for an attribute that moves nothing:
 * `node bench/idle-transitions.ts [NODES] [RESOURCES] [FOLDER]`. FOLDER is a checkout of another release, which is measured, too.
 */
import { fail } from 'node:assert/strict';
import { join, resolve } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { performCall } from '../src/core/cib/perform-call.ts';
import { estimateLength } from '../src/core/xml/length.ts';
import { parseXml } from '../src/core/xml/parse.ts';
import { withTemporaryFolder } from '../src/system/temporary-folder.ts';
import { createLargeCib } from '../test/support/data/large-cib.ts';
import { median } from './median.ts';

const [nodes = '16', resources = '1000', ...releases] = process.argv.slice(2);
let cib = createLargeCib({
  nodes: Number(nodes),
  resources: Number(resources),
  kind: 'primitives',
  isRunning: true,
});
console.log(`CIB of ${(estimateLength(cib) / 1e6).toFixed(1)} MB`);

function setAttribute(value: number): void {
  const { root: input } =
    parseXml(`<node_state id="1"><transient_attributes id="1"><instance_attributes id="s">
    <nvpair id="w" name="weather" value="${value}"/></instance_attributes></transient_attributes></node_state>`);
  cib = performCall(cib, { operation: 'modify', section: 'status', input }, {}).cib;
}

async function measureMilliseconds(project: string, inputFolder: string): Promise<number> {
  const { SchedulerThread } = await import(resolve(project, 'src/host/scheduler/scheduler-thread.ts'));
  let reply: PromiseWithResolvers<void>;
  const thread = new SchedulerThread({
    inputFolder,
    computed: () => reply.resolve(),
    inputSaved: () => undefined,
    inputNotSaved: fail,
    crashed: fail,
  });
  const times: number[] = [];
  for (let transition = 0; transition < 5; transition += 1) {
    const start = process.cpuUsage();
    setAttribute(transition);
    reply = Promise.withResolvers();
    thread.compute({ kind: 'transition', effect: transition, transition, cib, now: Date.now() });
    await reply.promise;
    await wait(3000);
    const { user, system } = process.cpuUsage(start);
    times.push((user + system) / 1000);
  }
  thread.stop();
  // The first transitions load the program, and copy the CIB.
  return median(times.slice(2));
}

for (const project of [join(import.meta.dirname, '..'), ...releases])
  console.log(
    `${project}: ${(await withTemporaryFolder(folder => measureMilliseconds(project, folder))).toFixed(0)} ms`,
  );
