/** The conditions under which a client does not send a change, or does not report it as made. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../test/support/clusters/paper-cluster.ts';
import { instant } from '../core/base/time.ts';
import { addDeletionRequest } from '../core/cib/deletion-request.ts';
import type { ClientReply, ClientRequest } from '../core/messages/client.ts';
import { settle } from '../core/rehearsal/settle.ts';
import { element, withAttribute } from '../core/xml/element.ts';
import { applyChange, createWrite } from '../planning/change.ts';
import { act, type Decision, done, stop, waitFor } from '../planning/procedures/decision.ts';
import { applyFile } from './apply.ts';
import { type ProcedureClient, performWrite } from './procedure.ts';
import { withMark } from './procedure-mark.ts';
import { runSteps } from './procedure-runner.ts';
import { writeAfterStops } from './stop-before-deletion.ts';

const now = instant(Date.UTC(2026, 0, 1));
const { cib } = startOnPaper(
  `node 1: a\nproperty fencing-enabled=false\n${['disk', 'ip', 'db'].map(id => `primitive ${id} ocf:pacemaker:Dummy\n`).join('')}`,
  now,
);
const deleted = applyChange(cib, { steps: [{ verb: 'delete', subject: 'disk' }] }, now).cib;
const WRITE = createWrite(cib, deleted) ?? assert.fail('no change');
const OK = { ok: true } as const;
const refuse = (refusal: 'denied' | 'old-data' | 'not-connected') =>
  ({ ok: false, refusal, message: refusal }) as const;

/** After these replies, each request succeeds. The CIB does not change. */
function createClient(...replies: ClientReply[]) {
  const writes: ClientRequest[] = [];
  const client: ProcedureClient = {
    readInput: async () => ({ cib, now }),
    request: async request => {
      if (request.operation !== 'query') writes.push(request);
      return replies.shift() ?? OK;
    },
    sleep: async () => undefined,
    elapsedMs: () => 0,
    report: () => undefined,
    isInterrupted: () => false,
  };
  return { client, writes };
}

for (const [title, request, write, expected] of [
  ['a file with an allowed risk is written once', { allowed: ['stop'] }, WRITE, [WRITE]],
  ['a file with another risk is not written', { allowed: ['restart'] }, WRITE, []],
  ['the check of a file writes nothing', { allowed: ['stop'], isCheck: true }, WRITE, []],
  ['a file without a difference writes nothing', { allowed: ['stop'] }, undefined, []],
] as const)
  test(title, async () => {
    const { client, writes } = createClient();
    const prepare = async () => ({
      plan: { risks: [{ kind: 'stop' }], problems: [], differences: [] },
      write,
    });
    assert.equal((await applyFile(client, { prepare, isCheck: false, ...request })).failure, undefined);
    assert.deepEqual(writes, expected);
  });

for (const [refusal, kind] of [
  ['not-connected', 'unknown'],
  ['old-data', 'outdated'],
  ['denied', 'refused'],
] as const)
  test(`the result of a write with the reply ${refusal} is ${kind}`, async () =>
    assert.equal((await performWrite(createClient(refuse(refusal)).client, { request: WRITE })).kind, kind));

const STOPS = { key: 'k', stopped: ['disk'], shielded: ['db'], affected: ['ip'] };
const HAS_SHIELDS = { ok: true, output: element('cib', { shields: true }) } as const;

for (const [need, replies] of [
  ['this release on all nodes', [OK]],
  ['the permission', [HAS_SHIELDS, refuse('denied')]],
] as const)
  test(`a deletion that must shield a service writes nothing without ${need}`, async () => {
    const { client, writes } = createClient(...replies);
    assert.match(
      (await writeAfterStops(client, WRITE, STOPS)).message,
      new RegExp(`would interrupt db.*needs ${need}`),
    );
    assert.deepEqual(writes, []);
  });

test('without shields, a single resource is deleted at once, and several are stopped first', async () => {
  const { client, writes } = createClient();
  await writeAfterStops(client, WRITE, { ...STOPS, affected: [] });
  assert.deepEqual(writes.splice(0), [WRITE]);
  await writeAfterStops(client, WRITE, { ...STOPS, shielded: [] });
  assert.match(JSON.stringify(writes), /target-role/);
});

test('a deletion that was made for another CIB stops nothing', async () => {
  const { client, writes } = createClient(HAS_SHIELDS);
  const readInput = async () => ({ cib: withAttribute(cib, 'epoch', '99'), now });
  assert.equal((await writeAfterStops({ ...client, readInput }, WRITE, STOPS)).ok, false);
  assert.deepEqual(writes, []);
});

for (const reply of [refuse('denied'), { ok: true, provisional: 'no quorum' }] as const)
  test(`after its stops, a deletion reports a ${reply.ok ? 'provisional' : 'refused'} write as such`, async () => {
    const { client } = createClient(HAS_SHIELDS, OK, reply);
    const stops = { ...STOPS, shielded: [], affected: [] };
    const cibs = [cib, settle({ cib: addDeletionRequest(cib, stops), now }).status.cib];
    const result = await writeAfterStops(
      { ...client, readInput: async () => ({ cib: cibs.shift() ?? cib, now }) },
      WRITE,
      stops,
    );
    assert.partialDeepStrictEqual(result, reply.ok ? reply : { ok: false, isAborted: true });
  });

test('a procedure that another process continues keeps its mark', async () => {
  const { client, writes } = createClient();
  await withMark(
    client,
    { command: 'crm cluster roll', request: client.request, now: () => 0 },
    async () => ({ keepsMark: true }),
  );
  assert.deepEqual(
    writes.map(({ operation }) => operation),
    ['modify'],
  );
});

test('a signal ends a wait at once, and explains a failure, but does not hide a success', async () => {
  const { client } = createClient();
  const run = async (signals: boolean[], ...decisions: Decision<never>[]) => {
    const steps = {
      observe: client.readInput,
      decide: () => decisions.shift() ?? done(),
      perform: assert.fail,
    };
    return (await runSteps({ ...client, isInterrupted: () => signals.shift() ?? true }, steps)).outcome;
  };
  assert.equal(await run([false], waitFor('web')), 'interrupted');
  assert.equal(await run([], stop('ssh was killed')), 'interrupted');
  assert.equal(await run([], done()), 'done');
});

test('an error of the program is no refusal, which would promise that nothing has changed', () => {
  const { client } = createClient();
  const steps = {
    observe: client.readInput,
    decide: () => act('write'),
    perform: () => Promise.reject(new TypeError('bug')),
  };
  return assert.rejects(runSteps(client, steps), TypeError);
});
