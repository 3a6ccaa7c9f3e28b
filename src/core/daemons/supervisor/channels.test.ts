import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ChannelBench } from '../../../../test/support/clusters/channel-fixture.ts';
import { createDummyAgent, createStart } from '../../../../test/support/clusters/controller-fixture.ts';
import { formatOwnMessage } from '../../ipc/own-tools.ts';
import type { ClientRequest } from '../../messages/client.ts';
import { attribute, element } from '../../xml/element.ts';
import { formatXml } from '../../xml/format.ts';
import { MAX_CHANNELS_OF_NODE } from './channels.ts';

const cibCall = (operation: string, attributes = '', data = '', options = 0x1000) =>
  `<cib_command cib_op="cib_${operation}" cib_callid="2" cib_callopt="${options}" ${attributes}><cib_calldata>${data}</cib_calldata></cib_command>`;
const createResource = (id: string, options?: number) =>
  cibCall('create', 'cib_section="resources"', `<primitive id="${id}" class="lsb" type="x"/>`, options);
const listResources = (bench: ChannelBench) =>
  [...formatXml(bench.cib('b')).matchAll(/<primitive id="(\w+)"/g)].map(match => match[1]);
const countClients = (bench: ChannelBench) => bench.node('a').supervisor?.clients.size;
const task = (name: string, attributes = '', data = '') =>
  `<m crm_task="${name}" reference="r1" ${attributes}><crm_xml>${data}</crm_xml></m>`;

test('a tool on a remote node changes the CIB under the name of its node', () => {
  const bench = new ChannelBench();
  const channel = bench.open('cib_rw');
  bench.send(channel, '<cib_command cib_op="register" cib_clientname="cibadmin"/>');
  bench.send(channel, createResource('x'));
  bench.send(channel, createResource('x'));
  const [registered = '', created = '', refused = ''] = bench.takeOutputs();
  assert.match(registered, /^response .*cib_op="register" cib_clientid="channel-1"/);
  assert.match(created, /^response .*cib_callid="2".*cib_rc="0"/);
  assert.match(refused, /cib_rc="-17".*<failed_update id="x"/);
  assert.equal(attribute(bench.cib('b'), 'update-user'), 'far');
  assert.equal(attribute(bench.cib('b'), 'update-client'), 'cibadmin');
  assert.match(bench.call('cib_ro', createResource('y')), /cib_rc="-13"/);
  assert.deepEqual(listResources(bench), ['x']);
});

test('with ACLs, root on a remote node has only the permissions of the node', () => {
  const bench = new ChannelBench();
  const configuration = `<configuration><crm_config><cluster_property_set id="s"><nvpair id="n" name="enable-acl" value="true"/></cluster_property_set></crm_config>
    <acls><acl_role id="reader"><acl_permission id="p" kind="read" xpath="/cib"/></acl_role><acl_target id="far"><role id="reader"/></acl_target></acls></configuration>`;
  assert.match(bench.call('cib_rw', cibCall('modify', '', configuration)), /cib_rc="0"/);
  assert.match(bench.call('cib_rw', cibCall('query')), /cib_rc="0".*<acls>/);
  const asRoot = createResource('x').replace('cib_op', 'cib_user="root" acl_target="root" cib_op');
  assert.match(bench.call('cib_rw', asRoot), /cib_rc="-13"/);
  const fencing = '<m st_op="st_fence" st_callopt="4104"><st_calldata><d st_target="b"/></st_calldata></m>';
  assert.match(bench.call('stonith-ng', fencing), /st_rc="-13"/);
  bench.call('attrd', '<m task="update" attr_name="color" attr_value="red" attr_host="b"/>');
  assert.match(
    bench.log.at(-1) ?? '',
    /a tool on far: update of the attribute color failed: Permission denied/,
  );
  assert.ok(!bench.attributes('b').includes('color=red'));
});

test('writes take effect in their order, also if the tool ends without waiting', () => {
  const bench = new ChannelBench();
  const channel = bench.open('cib_rw');
  bench.send(channel, createResource('x', 0), { waits: false });
  bench.send(channel, cibCall('query', 'cib_section="//primitive"', '', 0x1002));
  assert.match(bench.takeOutputs().join('\n'), /^event .*cib_create.*\nresponse .*<primitive id="x"/);
  for (const id of ['y', 'z']) bench.send(channel, createResource(id, 0), { waits: false });
  bench.receive({ kind: 'destroy', channel });
  assert.deepEqual(bench.takeOutputs(), []);
  assert.deepEqual(listResources(bench), ['x', 'y', 'z']);
  assert.equal(countClients(bench), 1);
});

test('all calls of a transaction take effect, or none', () => {
  const bench = new ChannelBench();
  const commit = (...ids: string[]) =>
    bench.call(
      'cib_rw',
      cibCall('commit_transact', '', `<t>${ids.map(id => createResource(id)).join('')}</t>`),
    );
  const epoch = Number(attribute(bench.cib(), 'epoch'));
  assert.match(commit('x', 'y'), /cib_rc="0"/);
  assert.match(commit('z', 'x'), /cib_rc="-17"/);
  assert.deepEqual(listResources(bench), ['x', 'y']);
  assert.equal(Number(attribute(bench.cib(), 'epoch')), epoch + 1);
});

test('a transaction is repeated after a concurrent change, and keeps that change', () => {
  const bench = new ChannelBench();
  bench.send(bench.open('cib_rw'), createResource('x'));
  assert.match(
    bench.call('cib_rw', cibCall('commit_transact', '', `<t>${createResource('y')}</t>`)),
    /commit_transact.*cib_rc="0"/,
  );
  assert.deepEqual(listResources(bench), ['x', 'y']);
});

test('a schema that the tool may not have is hidden, and stays when the tool writes the CIB back', () => {
  const bench = new ChannelBench();
  bench.request('a', {
    kind: 'cib',
    operation: 'modify',
    input: element('cib', { 'validate-with': 'pacemaker-4.0' }),
  });
  bench.run(500);
  const [cib = ''] = /<cib .*<\/cib>/.exec(bench.call('cib_rw', cibCall('query'))) ?? [];
  assert.match(cib, /validate-with="none"/);
  const changed = cib.replace('<resources/>', '<resources><primitive id="x"/></resources>');
  assert.match(bench.call('cib_rw', cibCall('replace', '', changed)), /cib_rc="0"/);
  assert.deepEqual(listResources(bench), ['x']);
  assert.equal(attribute(bench.cib(), 'validate-with'), 'pacemaker-4.0');
});

test('a subscriber gets one notification until it reads the CIB again', () => {
  const bench = new ChannelBench();
  const channel = bench.open('cib_ro');
  bench.send(channel, '<m cib_op="cib_notify" cib_notify_type="cib_diff_notify" cib_notify_activate="1"/>');
  const isNotified = (id: string) => bench.call('cib_rw', createResource(id)).includes('cib_diff_notify');
  assert.equal(isNotified('x'), true);
  assert.equal(isNotified('y'), false);
  bench.send(channel, cibCall('query'));
  assert.equal(isNotified('z'), true);
});

test('an attribute without a node belongs to the remote node', () => {
  const bench = new ChannelBench();
  const query = (attributes = '') => bench.call('attrd', `<m task="query" attr_name="color" ${attributes}/>`);
  assert.match(
    bench.call('attrd', '<m task="update" attr_name="color" attr_value="red"/>'),
    /^response <ack [^\n]*$/,
  );
  bench.call('attrd', '<m task="update" attr_name="color" attr_value="blue" attr_host="b"/>');
  assert.match(query(), /attr_host="b" attr_value="blue".*attr_host="far" attr_value="red"/);
  assert.match(
    query('attr_host="localhost"'),
    /attr_name="color"><node attr_host="far" attr_value="red"\/><\//,
  );
  bench.call('attrd', '<m task="update" attr_name="color"/>');
  assert.doesNotMatch(query(), /red/);
  assert.doesNotMatch(bench.call('attrd', '<m task="query" attr_name="other"/>'), /attr_name/);
});

test('clear-failure deletes only the failures that it names', () => {
  const bench = new ChannelBench();
  const names = ['fail-count-r.1#start_0', 'fail-count-r.1#monitor_10000', 'fail-count-rx1#monitor_10000'];
  for (const name of names)
    bench.call('attrd', `<m task="update" attr_name="${name}" attr_value="1" attr_host="b"/>`);
  const clear = (attributes: string) => {
    bench.call('attrd', `<m task="clear-failure" ${attributes}/>`);
    return names.filter(name => bench.attributes('b').includes(`${name}=1`));
  };
  assert.deepEqual(clear('attr_host="c"'), names);
  assert.deepEqual(clear('attr_resource="r.1" attr_clear_operation="monitor" attr_clear_interval="10s"'), [
    'fail-count-r.1#start_0',
    'fail-count-rx1#monitor_10000',
  ]);
  assert.deepEqual(clear(''), []);
});

test('the controller names the remote node, the cluster nodes and the DC', () => {
  const bench = new ChannelBench();
  assert.match(
    bench.call('crmd', task('node-info')),
    /^response <ack.*\nevent .*reference="r1".*have-quorum="true" id="far" uname="far"/,
  );
  assert.match(
    bench.call('crmd', task('node-info', 'id="2"')),
    /id="2" uname="b" crmd="member" remote_node="false"/,
  );
  assert.equal(bench.call('crmd', task('list-nodes')).match(/in_ccm="member"/g)?.length, 3);
  assert.match(
    bench.call('crmd', task('ping', 'crm_sys_to="dc"')),
    new RegExp(`src="${bench.dcNames()[0]}".*crmd_state="S_IDLE"`),
  );
  assert.match(bench.call('crmd', task('ping', 'crm_sys_to="crmd" crm_host_to="absent"')), /\ndestroy$/);
});

test('a tool on a remote node gets the state of every controller', () => {
  const bench = new ChannelBench();
  for (const node of ['a', 'b', 'c'])
    assert.match(
      bench.call('crmd', task('ping', `crm_sys_to="crmd" crm_host_to="${node}"`)),
      new RegExp(`src="${node}".*crmd_state="S_`),
    );
});

test('a remote node with an entry in the configuration is not listed among the members', () => {
  const bench = new ChannelBench();
  const entry = '<node id="far" uname="far" type="remote"/>';
  assert.match(bench.call('cib_rw', cibCall('create', 'cib_section="nodes"', entry)), /cib_rc="0"/);
  const listed = bench.call('crmd', task('list-nodes')).match(/uname="\w+"/g);
  assert.deepEqual(listed, ['uname="a"', 'uname="b"', 'uname="c"']);
});

test('lrm_delete deletes one history, and none if it is incomplete', () => {
  const bench = new ChannelBench();
  bench.agent = createDummyAgent(new Set());
  bench.startTransition(...createStart('b'));
  bench.run(3000);
  assert.match(bench.call('crmd', task('lrm_delete', '', '<rsc_op on_node="b"/>')), /\ndestroy$/);
  const hasMonitor = () => bench.history('b').some(entry => entry.startsWith('r_monitor'));
  assert.ok(hasMonitor());
  assert.match(
    bench.call('crmd', task('lrm_delete', '', '<rsc_op on_node="b"><primitive id="r"/></rsc_op>')),
    /crm_task="lrm_invoke"/,
  );
  assert.ok(!hasMonitor());
});

test('for our own tools, the remote node is the local node', () => {
  const bench = new ChannelBench();
  const call = (request: ClientRequest) =>
    bench.call('pacemaker-ts', formatXml(formatOwnMessage(request))).replace(/\\?&quot;/g, "'");
  assert.match(call({ kind: 'controller', operation: 'who-am-i' }), /node='far' id='far'/);
  call({ kind: 'attribute', operation: 'update', name: 'color', value: 'red' });
  assert.match(call({ kind: 'attribute', operation: 'query', name: 'color' }), /value='red' host='far'/);
  call({ kind: 'controller', operation: 'shut-down' });
  assert.equal(bench.controller('a').shutdown, undefined);
});

test('unknown services and channels, and too many channels, are refused', () => {
  const bench = new ChannelBench();
  bench.open('constructor');
  bench.send('unknown', '<m/>');
  bench.receive({ kind: 'destroy', channel: 'unknown' });
  assert.deepEqual(bench.takeOutputs(), ['destroy', 'destroy']);
  for (let i = 0; i <= MAX_CHANNELS_OF_NODE; i += 1) bench.open('crmd');
  bench.receive({ kind: 'new', channel: 'channel-3', service: 'crmd' }, 'other');
  assert.deepEqual(bench.takeOutputs(), ['destroy']);
});

test('all channels end with the connection to the executor', () => {
  const bench = new ChannelBench();
  bench.call('crmd', task('node-info'));
  assert.equal(countClients(bench), 2);
  bench.killExecutor('a');
  assert.equal(countClients(bench), 1);
  assert.equal(bench.node('a').supervisor?.channels.open.size, 0);
});
