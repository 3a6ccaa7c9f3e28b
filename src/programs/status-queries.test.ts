import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { createLargeCib } from '../../test/support/data/large-cib.ts';
import { performCall } from '../core/cib/perform-call.ts';
import type { XmlElement } from '../core/xml/element.ts';
import { parseXml } from '../core/xml/parse.ts';
import { localNow } from '../system/clock.ts';
import { runTool } from './run-tool.ts';

const CIB = createLargeCib({ nodes: 2, resources: 2, kind: 'primitives', isRunning: true });

const AGENT = { OCF_RESOURCE_INSTANCE: 'database' };

const configure = (xml: string): XmlElement =>
  performCall(
    CIB,
    { operation: 'modify', input: parseXml(`<configuration>${xml}</configuration>`).root },
    { validate: () => [] },
  ).cib;

/** `undefined` if the command needs a process. */
async function query(
  line: string,
  { cib = CIB, user = 'root', hasClientEnded = () => false, ...variables } = {},
): Promise<string | undefined> {
  const [name, ...args] = line.split(' ');
  const environment = {
    TZ: process.env.TZ,
    zone_offset: String(localNow().zoneOffset),
    output_grammar: '',
    ...variables,
  };
  const request = async body =>
    body.kind === 'cib'
      ? performCall(cib, body, {}, { user: { name: user, groups: [] }, now: 0 })
      : { ok: true };
  return (await runTool({ name, args, environment, hasClientEnded }, { request }))?.output
    .map(({ text }) => text)
    .join('');
}

test('after a query of root, the output for another user lacks the resources and parameters that an ACL denies', async () => {
  const cib =
    configure(`<crm_config><cluster_property_set id="s"><nvpair id="a" name="enable-acl" value="true"/></cluster_property_set></crm_config>
    <acls><acl_target id="guest"><role id="limited"/></acl_target><acl_role id="limited">
      <acl_permission id="p1" kind="deny" xpath="//lrm_resource[@id='rsc0']/*|//nvpair[@name='fake']"/>
      <acl_permission id="p2" kind="read" xpath="/cib"/></acl_role></acls>`);
  const listStarted = async (user: string) =>
    (await query('crm_mon -1X', { cib, user })).match(/rsc\d(?=".* role="Started")/g);
  assert.deepEqual(await listStarted('root'), ['rsc0', 'rsc1']);
  assert.deepEqual(await listStarted('guest'), ['rsc1']);
  assert.deepEqual(await listStarted('root'), ['rsc0', 'rsc1']);
  assert.deepEqual((await query('crm_mon -1', { cib, user: 'guest' })).match(/rsc\d(?=.*Started)/g), [
    'rsc1',
  ]);
  assert.match(await query('crm_resource -r rsc0 -g fake', { cib, user: 'guest' }), /not found/);
});

test('a query needs a process after a change of the time zone of the host', async () => {
  for (const line of ['crm_mon -1X', 'crm_mon -1', 'crm_resource -O', 'crmadmin -P', 'stonith_admin -H *']) {
    assert.notEqual(await query(line), undefined, line);
    assert.equal(await query(line, { zone_offset: String(localNow().zoneOffset + 60) }), undefined, line);
  }
});

test('the output follows the schema that the caller has sent', async () => {
  assert.match(
    await query('crm_mon --output-as=xml', { output_grammar: 'crm_mon-2.13.rng' }),
    /api-version="2.13"/,
  );
});

test('a clone or a bundle with very many instances is left to a process', async () => {
  for (const resource of [
    '<bundle id="b"><podman image="i" replicas="300"/></bundle>',
    '<clone id="c"><meta_attributes id="m"><nvpair id="n" name="clone-max" value="INFINITY"/></meta_attributes></clone>',
  ])
    for (const line of ['crm_mon -1X', 'crm_mon -1', 'crm_resource -r rsc0 --locate', 'crm_resource -C'])
      assert.equal(await query(line, { cib: configure(`<resources>${resource}</resources>`) }), undefined);
});

test('with a large CIB, pacemakerd answers only the calls of agents', async () => {
  const cib = configure(`<resources><group id="large" description="${'x'.repeat(600_000)}"/></resources>`);
  for (const line of [
    'crm_mon -1',
    'crm_mon -1X -n',
    'crm_resource --list',
    'crm_resource -r rsc0 -m -p a -v 1',
  ])
    assert.equal(await query(line, { cib }), undefined, line);
  for (const line of ['crm_mon -1X', 'crm_resource -r rsc0 -g fake', 'crm_resource -r rsc0 -W'])
    assert.match(await query(line, { cib }), /rsc0/, line);
});

test('other commands of crm_resource cannot hide behind --get-parameter', async () => {
  assert.equal(await query('crm_resource -r rsc0 -g fake --restart'), undefined);
});

test('the event loop turns between the three steps of crm_mon, and parallel calls end one after the other', async () => {
  let turn = 0;
  const ends: number[] = [];
  for (let i = 0; i < 3; i += 1) void query('crm_mon -1X', AGENT).then(() => ends.push(turn));
  for (; ends.length < 3; turn += 1) await nextTurn();
  assert.deepEqual(ends, [2, 5, 8]);
});

const QUERIES = ['crm_mon -1X', 'crm_resource -r rsc0 --locate', 'cibadmin -Q'];

test('a query whose caller has ended in the queue is not computed', async () => {
  for (const line of QUERIES) {
    let hasEnded = false;
    const abandoned = query(line, { hasClientEnded: () => hasEnded });
    const awaited = query(line);
    hasEnded = true;
    assert.equal(await abandoned, undefined, line);
    assert.match(await awaited, /rsc0/, line);
  }
});

/** Starts the queries in this order, and returns their callers in the order of the answers. */
async function listAnswered(line: string, callers: readonly ('agent' | 'person')[]): Promise<string[]> {
  const answered: string[] = [];
  await Promise.all(
    callers.map(caller => query(line, caller === 'agent' ? AGENT : {}).then(() => answered.push(caller))),
  );
  return answered;
}

test('the query of an agent passes all that wait', async () => {
  for (const line of QUERIES) {
    const answered = await listAnswered(line, [...Array(20).fill('person'), 'agent']);
    assert.equal(answered[0], 'agent', line);
  }
});

test('agents that never rest still leave turns to a person', async () => {
  const answered = await listAnswered('crm_mon -1X', ['person', ...Array(30).fill('agent')]);
  assert.equal(answered.indexOf('person'), 9);
});

test('a turn without a query follows each step for a person, so that the daemon accepts waiting callers', async () => {
  let turn = 0;
  const ends: number[] = [];
  for (let i = 0; i < 3; i += 1) void query('cibadmin -Q').then(() => ends.push(turn));
  for (; ends.length < 3; turn += 1) await nextTurn();
  assert.deepEqual(ends, [1, 3, 5]);
});
