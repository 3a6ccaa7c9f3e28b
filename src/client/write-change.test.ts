import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load, startOnPaper } from '../../test/support/clusters/paper-cluster.ts';
import { instant } from '../core/base/time.ts';
import { fillNamedTemplate } from '../core/crm-language/recipes/templates.ts';
import { CibDraft } from '../core/injection/cib-draft.ts';
import { createWrite } from '../planning/change.ts';
import { createPlan } from '../planning/plan.ts';
import { writeChange } from './write-change.ts';

const now = instant(Date.UTC(2030, 0, 1));
const SITE = 'node 1: n1\nnode 2: n2\nprimitive power stonith:fence_apc\nprimitive site Dummy';
const GATEWAY = fillNamedTemplate('gateway', { host_list: '192.0.2.1 192.0.2.2', resource: 'site' }).text;

/** The attribute manager stores a value one read of the CIB after its reply. */
async function write(present: string, change: string, reply = { ok: true }) {
  let { cib } = startOnPaper(present, now);
  const request = createWrite(cib, load(cib, change));
  const [calls, pending] = [[], []];
  const client = {
    sleep: async () => {
      const draft = new CibDraft(cib);
      for (const { node, name, value } of pending.splice(0)) draft.setTransientAttribute(node, name, value);
      cib = draft.toCib();
      calls.push('stored');
    },
    elapsedMs: () => 0,
    isInterrupted: () => false,
    readInput: async () => ({ cib, now }),
    request: async message => {
      calls.push([message.operation, message.node, message.name, message.value].filter(Boolean).join(' '));
      if (message.operation === 'update') pending.push(message);
      return message.kind === 'cib' ? reply : { ok: true };
    },
  };
  await writeChange(client, { write: request, findings: [] });
  return calls;
}

test('each node has a value in the CIB before the ban of a new gateway arrives', async () =>
  assert.deepEqual(await write(SITE, GATEWAY), [
    'update n1 gateway 2',
    'update n2 gateway 2',
    'stored',
    'patch',
  ]));

test('the plan of a new gateway interrupts nothing', () => {
  const { cib } = startOnPaper(SITE, now);
  assert.deepEqual(createPlan({ cib, now }, load(cib, GATEWAY)).interruptions, []);
});

test('a refused write takes the first values back', async () => {
  const calls = await write(SITE, GATEWAY, { ok: false, refusal: 'invalid', message: 'no' });
  assert.deepEqual(calls.slice(-3), ['patch', 'delete n1 gateway', 'delete n2 gateway']);
});

test('a node on which the ping may not run gets no value', async () => {
  const calls = await write(SITE, `${GATEWAY}location away gateway -inf: n2`);
  assert.deepEqual(calls, ['update n1 gateway 2', 'stored', 'patch']);
});

test('a stopped service waits for the first real ping', async () =>
  assert.deepEqual(await write(`${SITE} meta target-role=Stopped`, GATEWAY), ['patch']));
