import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { instant } from '../../core/base/time.ts';
import { emptyCib } from '../../core/cib/empty.ts';
import { nodeName } from '../../core/model/names.ts';
import { schedule } from '../../core/scheduler/schedule.ts';
import { removeElementAt } from '../../core/xml/edit.ts';
import { parseXml } from '../../core/xml/parse.ts';
import { type SchedulerReply, SchedulerThread } from './scheduler-thread.ts';

/** Requests one transition, and returns the reply and the reported crashes. */
async function computeTransition(
  timeout: number,
  cib = emptyCib(),
): Promise<{ reply: SchedulerReply; crashes: string[] }> {
  const inputFolder = mkdtempSync(join(tmpdir(), 'scheduler-'));
  const crashes: string[] = [];
  let thread: SchedulerThread | undefined;
  const reply = await new Promise<SchedulerReply>(resolve => {
    thread = new SchedulerThread({
      inputFolder,
      computed: resolve,
      inputSaved: () => undefined,
      inputNotSaved: () => undefined,
      crashed: error => crashes.push(error),
      timeout,
    });
    thread.compute({ kind: 'transition', effect: 7, cib, now: instant(1_700_000_000_000), transition: 3 });
  });
  thread?.stop();
  rmSync(inputFolder, { recursive: true, force: true });
  return { reply, crashes };
}

test('a request that takes too long is answered with an empty transition and the reason', async () => {
  const { reply, crashes } = await computeTransition(1);
  assert.ok(reply.kind === 'transition');
  assert.deepEqual(reply.result.problems, ['no result within 0.001 s']);
  assert.equal(reply.effect, 7);
  assert.match(crashes.join(), /no result within/);
});

test('a request is answered by the scheduler', async () => {
  const { reply, crashes } = await computeTransition(60_000);
  assert.ok(reply.kind === 'transition');
  assert.equal(reply.result.graph.id, 3);
  assert.deepEqual(crashes, []);
});

test('placements of fence devices have a minimum interval', async () => {
  const start = performance.now();
  const times: number[] = [];
  const request = (effect: number) =>
    ({ kind: 'device-placement', effect, cib: emptyCib(), now: instant(0), node: nodeName('a') }) as const;
  await new Promise<void>(resolve => {
    const thread = new SchedulerThread({
      inputFolder: tmpdir(),
      computed: ({ effect }) => {
        times.push(performance.now() - start);
        if (effect === 2) {
          thread.stop();
          resolve();
        } else thread.compute(request(2));
      },
      inputSaved: () => undefined,
      inputNotSaved: () => undefined,
      crashed: assert.fail,
    });
    thread.compute(request(1));
  });
  assert.equal(times.length, 2);
  assert.ok((times[1] as number) >= 100);
});

/** Two online nodes, an unreachable remote node that has to be fenced, and resources that have not started yet. */

test('a large graph arrives whole, also after a change of the CIB, and its large input is saved', async () => {
  const inputFolder = mkdtempSync(join(tmpdir(), 'scheduler-'));
  const nodes = [1, 2, 3, 4, 5, 6, 7, 8].map(id => `id="${id}" uname="n${id}"`);
  const resources = Array.from(
    { length: 260 },
    (_, i) => `<primitive id="r${i}" class="lsb" type="x" description="${'x'.repeat(2100)}"/>`,
  );
  const { root } = parseXml(`<cib have-quorum="1"><configuration><crm_config><cluster_property_set id="s">
    <nvpair id="p" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes>${nodes.map(node => `<node ${node}/>`).join('')}</nodes><resources>${resources.join('')}</resources></configuration>
    <status>${nodes.map(node => `<node_state ${node} in_ccm="true" crmd="online" join="member" expected="member"/>`).join('')}</status></cib>`);
  let [reply, report] = [];
  const thread = new SchedulerThread({
    inputFolder,
    computed: result => reply.resolve(result),
    inputSaved: ({ path }) => report.resolve(path),
    inputNotSaved: ({ error }) => report.reject(error),
    crashed: error => reply.reject(error),
  });
  try {
    for (const [transition, cib] of [root, removeElementAt(root, [0, 2, 5])].entries()) {
      [reply, report] = [Promise.withResolvers(), Promise.withResolvers()];
      const input = { cib, now: instant(1_700_000_000_000), transition };
      thread.compute({ kind: 'transition', effect: transition, ...input });
      const { graph } = (await reply.promise).result;
      assert.ok(graph.synapses.length > 2000);
      assert.equal(JSON.stringify(graph.synapses), JSON.stringify(schedule(input).graph.synapses));
      assert.equal(spawnSync('bzip2', ['-t', await report.promise]).status, 0);
    }
  } finally {
    thread.stop();
    rmSync(inputFolder, { recursive: true, force: true });
  }
});

test('placements and transitions share one copy of the CIB, and each gets its own version', async () => {
  const createCib = (device: string) =>
    parseXml(`<cib have-quorum="1"><configuration><nodes><node id="1" uname="a"/></nodes><resources>
      <primitive id="${device}" class="stonith" type="x" description="${'too long for a quick placement'.repeat(4000)}"/></resources></configuration><status>
      <node_state id="1" uname="a" in_ccm="true" crmd="online" join="member" expected="member"/></status></cib>`)
      .root;
  let reply = Promise.withResolvers();
  // No input can be saved there, which must not affect the results.
  const thread = new SchedulerThread({
    inputFolder: join(import.meta.filename, 'inputs'),
    computed: result => reply.resolve(result),
    inputSaved: assert.fail,
    inputNotSaved: () => undefined,
    crashed: error => reply.reject(error),
  });
  const compute = (kind: string, input) => {
    reply = Promise.withResolvers();
    thread.compute({ kind, effect: 1, node: 'a', ...input });
    return reply.promise;
  };
  try {
    for (const device of ['first', 'second']) {
      const input = { cib: createCib(device), now: instant(0), transition: 1 };
      assert.deepEqual(
        (await compute('device-placement', input)).placement.map(({ id }) => id),
        [device],
      );
      assert.equal(
        JSON.stringify((await compute('transition', input)).result.graph),
        JSON.stringify(schedule(input).graph),
      );
    }
  } finally {
    thread.stop();
  }
});
