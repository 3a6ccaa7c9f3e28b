import assert from 'node:assert/strict';
import { test } from 'node:test';
import { REMOTE_EXAMPLE } from '../../../test/support/clusters/paper-cluster.ts';
import { createBench } from '../../../test/support/data/shell-fixture.ts';
import { SimulatedHosts } from '../../../test/support/hosts/simulated-hosts.ts';
import { createTestSession } from '../../../test/support/hosts/test-session.ts';
import { isExpectedFailure } from '../../core/base/failure.ts';
import { addNodeEntries } from '../../core/cib/node-entries.ts';
import type { ChangeResult } from '../../core/crm-language/objects.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { compareTexts } from '../../planning/base/statements.ts';
import { formatText } from '../../planning/change.ts';
import {
  addRemoteNode,
  deleteRemoteNode,
  disconnect,
  findRemoteNode,
} from '../../planning/procedures/setup/remote-configuration.ts';
import { createCib } from '../../playground/example.ts';
import { shareKey } from './remote-key.ts';

const CIB = createCib(`${REMOTE_EXAMPLE}primitive cloned Dummy\nclone c cloned\nprimitive vm2 Dummy`);

function describe(result: ChangeResult): string {
  if (isExpectedFailure(result)) return result.message;
  const differences = compareTexts({ base: formatText(CIB), text: formatText(result.cib) });
  return differences.map(({ id, after }) => after.replace(/\s*\\\n\s*/g, ' ').trim() || `-${id}`).join('; ');
}

test('a remote node gets a monitored connection, a guest its options; a name in use is refused', () => {
  const add = (name: string, container?: string) =>
    describe(addRemoteNode(CIB, { name, address: '::1', port: '3122', container }));
  assert.equal(
    add('near'),
    'node near:remote; primitive near ocf:pacemaker:remote params server="::1" port=3122 reconnect_interval=60s op monitor interval=10s timeout=30s op start timeout=15s interval=0 op migrate_from timeout=15s interval=0',
  );
  assert.match(
    add('near', 'vm2'),
    /^primitive vm2 .* meta remote-node=near remote-addr="::1" remote-port=3122; node near:remote$/,
  );
  for (const name of ['NODE1', 'far', 'box']) assert.match(add(name), /already has a node/);
  assert.match(add('web'), /already has an object web/);
  assert.match(add('1st'), /choose one with --name/);
  assert.match(add('near', 'vm'), /already is the guest node box/);
  assert.match(add('near', 'cloned'), /part of a clone/);
  assert.match(add('near', 'none'), /no primitive none/);
});

test('the removal of a node deletes its constraints, and keeps the resource of a guest', () => {
  const remove = (name: string): XmlElement =>
    deleteRemoteNode(
      disconnect(addNodeEntries(CIB, [name]), findRemoteNode(CIB, name) ?? assert.fail(name)),
      name,
    );
  assert.equal(describe({ cib: remove('far') }), '-far; -web-far');
  assert.match(describe({ cib: remove('box') }), /^primitive vm \S+ op monitor interval=10s; -inner-box$/);
  assert.equal(findRemoteNode(CIB, 'node1'), undefined);
});

test('the nodes without a key get that of the others, and no key is replaced', async () => {
  const share = async (...keys: readonly string[]) => {
    const written: string[] = [];
    const hosts = new SimulatedHosts(
      '',
      (host, { input }) => void (input && written.push(`${host}=${input}`)) ?? keys[Number(host)],
    );
    const { session, takeErrors } = createTestSession(hosts.runCommand);
    const key = session.accept(
      await shareKey(
        session,
        keys.map((_, i) => ({ name: `n${i}`, host: `${i}` })),
      ),
    );
    return { key, written, errors: takeErrors() };
  };
  assert.deepEqual(await share('', 'a2V5', 'a2V5'), { key: 'a2V5', written: ['0=a2V5'], errors: '' });
  const { key = '', written } = await share('', '');
  assert.deepEqual([Buffer.from(key, 'base64').length, written], [256, [`0=${key}`, `1=${key}`]]);
  const refused = await share('a2V5', '', 'b3RoZXI=');
  assert.equal(refused.key, undefined);
  assert.deepEqual(refused.written, []);
  assert.match(refused.errors, /different keys .*\(n0 \/ n2\)/);
});

test('the commands for nodes accept a remote node, and an acl_target can have its name', async context => {
  const { crm, takeOutput, takeErrors } = createBench(context);
  for (const line of [
    'configure primitive far ocf:pacemaker:remote',
    'configure role tools read xpath:/cib',
    'configure acl_target far tools',
    'node utilization far set cpu 4',
    'node standby far',
    'node show',
  ])
    assert.ok(await crm(...line.split(' ')), takeErrors());
  assert.match(takeOutput(), /^far: remote\n\tcpu=4\n\tstandby=on\n$/);
  assert.ok(!(await crm('node', 'standby', 'near')));
  assert.ok(!(await crm('node', 'add-remote', 'near', '--name', 'n', '--guest', 'vm')));
  assert.match(takeErrors(), /acts on the running cluster/);
});
