import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cib, createClient, now, OK, refuse, WRITE } from '../../test/support/clusters/answering-client.ts';
import { addDeletionRequest } from '../core/cib/deletion-request.ts';
import { settle } from '../core/rehearsal/settle.ts';
import { withAttribute } from '../core/xml/element.ts';
import { writeAfterStops } from './stop-before-deletion.ts';

const STOPS = { key: 'k', stopped: ['disk'], shielded: ['db'], affected: ['ip'] };

test('a deletion that must shield a service writes nothing without the permission', async () => {
  const { client, writes } = createClient(OK, refuse('denied'));
  const { message } = await writeAfterStops(client, WRITE, STOPS);
  assert.match(message, /would interrupt db.*needs the permission/);
  assert.deepEqual(writes, []);
});

test('without that permission, a single resource is deleted at once, and several are stopped first', async () => {
  const single = createClient(OK, refuse('denied'));
  await writeAfterStops(single.client, WRITE, { ...STOPS, affected: [] });
  assert.deepEqual(single.writes, [WRITE]);

  const several = createClient(OK, refuse('denied'));
  await writeAfterStops(several.client, WRITE, { ...STOPS, shielded: [] });
  assert.match(JSON.stringify(several.writes), /target-role/);
});

test('a deletion that was made for another CIB stops nothing', async () => {
  const { client, writes } = createClient(OK);
  const readInput = async () => ({ cib: withAttribute(cib, 'epoch', '99'), now });
  assert.equal((await writeAfterStops({ ...client, readInput }, WRITE, STOPS)).ok, false);
  assert.deepEqual(writes, []);
});

for (const reply of [refuse('denied'), { ok: true, provisional: 'no quorum' }] as const)
  test(`after its stops, a deletion reports a ${reply.ok ? 'provisional' : 'refused'} write as such`, async () => {
    const { client } = createClient(OK, OK, reply);
    const stops = { ...STOPS, shielded: [], affected: [] };
    const cibs = [cib, settle({ cib: addDeletionRequest(cib, stops), now }).status.cib];
    const result = await writeAfterStops(
      { ...client, readInput: async () => ({ cib: cibs.shift() ?? cib, now }) },
      WRITE,
      stops,
    );
    assert.partialDeepStrictEqual(result, reply.ok ? reply : { ok: false, isAborted: true });
  });
