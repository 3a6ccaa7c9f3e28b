/** Sends random changes of the messages of Pacemaker's tools to a cluster. `FUZZ_MESSAGES` sets their number. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../src/core/base/random.ts';
import { formatOwnMessage } from '../../src/core/ipc/own-tools.ts';
import { formatXml } from '../../src/core/xml/format.ts';
import { parseXml } from '../../src/core/xml/parse.ts';
import { ChannelBench } from '../support/clusters/channel-fixture.ts';
import { mutateXml } from './mutation.ts';

const cibCall = (operation: string, section: string, options: number, data = '') =>
  `<c cib_op="cib_${operation}" cib_section="${section}" cib_callid="2" cib_callopt="${options}"><cib_calldata>${data}</cib_calldata></c>`;
const fencerCall = (operation: string, options: number, data: string) =>
  `<c st_op="st_${operation}" st_callid="2" st_callopt="${options}" st_timeout="1"><st_calldata>${data}</st_calldata></c>`;
const task = (name: string, data = '') =>
  `<m crm_task="${name}" reference="r" crm_sys_to="dc" id="2" uname="x"><crm_xml>${data}</crm_xml></m>`;
const RESOURCE = '<primitive id="r" class="ocf" provider="heartbeat" type="Dummy"/>';

const MESSAGES: Readonly<Record<string, readonly string[]>> = {
  cib_rw: [
    '<c cib_op="register" cib_clientname="cibadmin"/>',
    '<c cib_op="cib_notify" cib_notify_type="cib_diff_notify" cib_notify_activate="1"/>',
    cibCall('query', '//node', 0x1042),
    cibCall('create', 'resources', 0x1000, RESOURCE),
    cibCall('delete', '//primitive', 6),
    cibCall('modify', 'all', 0x1008, '<cib validate-with="none"/>'),
    cibCall('commit_transact', '', 0x1000, `<t>${cibCall('modify', 'resources', 8, RESOURCE)}</t>`),
  ],
  attrd: [
    '<m task="update-both" src="tool" attr_name="n" attr_value="value++" attr_dampening="1s" attr_host="b" attr_set="s"/>',
    '<m task="update" attr_regex="^n" attr_sync_point="cluster"/>',
    '<m task="clear-failure" attr_resource="r" attr_clear_operation="monitor" attr_clear_interval="10s"/>',
    '<m task="query" attr_name="n" attr_host="localhost"/>',
  ],
  crmd: [
    task('hello', '<options client_name="crm_node"/>'),
    ...['node-info', 'list-nodes', 'ping', 'rm_node_cache'].map(name => task(name)),
    ...['lrm_delete', 'lrm_fail', 'probe_again'].map(name => task(name, `<o on_node="b">${RESOURCE}</o>`)),
  ],
  'stonith-ng': [
    '<c st_op="st_notify" st_notify_activate="st_notify_fence"/>',
    fencerCall('fence', 0x1000, '<d st_target="x" st_device_action="off" st_delay="0" st_tolerance="0"/>'),
    fencerCall('fence_history', 0x1200, '<d st_target="2"/>'),
    fencerCall('query', 0x1000, '<d st_target="b"/>'),
    fencerCall('execute', 0x1000, '<d st_device_id="absent" st_device_action="list"/>'),
    fencerCall('level_add', 0x1000, '<fencing-level target-pattern="x" index="1" devices="d"/>'),
    fencerCall('device_remove', 0x1000, '<d id="d"/>'),
  ],
  'pacemaker-ts': [formatXml(formatOwnMessage({ kind: 'attribute', operation: 'query', name: 'n' }, 'tool'))],
};

test('each odd message of a waiting tool gets one response, and harms no cluster', () => {
  const random = new Random(1);
  const bench = new ChannelBench();
  const expected = new Map<number, string>();
  for (let i = 0; i < Number(process.env.FUZZ_MESSAGES ?? 1500); i += 1) {
    const [service, messages] = random.pick(Object.entries(MESSAGES));
    const text = mutateXml(random.pick(messages), random);
    if (!parseXml(text).ok) continue;
    const [channel, waits] = [bench.open(random.chance(0.9) ? service : 'cib_ro'), random.chance(0.8)];
    const id = bench.send(channel, text, { waits });
    bench.run(20);
    const isAnswered = () =>
      bench.outputs.some(output => output.kind !== 'event' && output.channel === channel);
    for (let second = 0; waits && !isAnswered() && second < 300; second += 1) bench.run(1000);
    assert.ok(!waits || isAnswered(), text);
    if (waits) expected.set(id, text);
    for (const output of bench.outputs.splice(0)) {
      if (output.kind === 'response')
        assert.ok(expected.delete(output.id), `needless response after ${text}`);
    }
    bench.receive({ kind: 'destroy', channel });
  }
  assert.deepEqual(
    bench.log.filter(line => /^\w+ (crit|exit|panic)/.test(line)),
    [],
  );
  assert.equal(bench.node('a').supervisor?.clients.size, 1);
  assert.equal(formatXml(bench.cib('a')), formatXml(bench.cib('c')));
});
