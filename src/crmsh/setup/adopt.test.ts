import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedHosts } from '../../testing/simulated-hosts.ts';
import { createTestSession } from '../../testing/test-session.ts';
import { COROSYNC_CONF } from '../hosts/cluster-hosts.ts';
import { Shell } from '../shell/shell.ts';

const createList = (hasNames: boolean) =>
  `nodelist {\n${[1, 2].map(id => `node {\n${hasNames ? `name: node${id}\n` : ''}nodeid: ${id}\nring0_addr: 10.0.0.${id}\n}\n`).join('')}}\n`;

const STATUS = `<pacemaker-result><summary><current_dc present="true" with_quorum="true"/><cluster_options maintenance-mode="true"/></summary>
  <nodes><node name="node1" online="true" pending="false"/><node name="node2" online="true" pending="false"/></nodes>
  <resources><resource id="web" resource_agent="ocf:heartbeat:nginx" role="Started"><node name="node2"/></resource></resources>
  </pacemaker-result>`;

const ONLINE = 'in_ccm="true" crmd="online" join="member" expected="member"';
const CIB = `<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1"><configuration>
  <crm_config><cluster_property_set id="o"><nvpair id="o-1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
  <nodes><node id="1" uname="node1"/><node id="2" uname="node2"/></nodes><resources/><constraints/></configuration>
  <status><node_state id="1" uname="node1" ${ONLINE}/><node_state id="2" uname="node2" ${ONLINE}><transient_attributes id="2">
  <instance_attributes id="s"><nvpair id="p" name="pingd" value="100"/></instance_attributes></transient_attributes></node_state>
  <tickets><ticket_state id="site" granted="true"/></tickets></status></cib>`;

/**
 * A cluster with one service. `actions`: the actions that the cluster would start at the end of maintenance. `edit`
 * changes the output of all commands.
 */
function createBench({ actions = '', hasNames = true, edit = (output: string) => output } = {}) {
  const answer = (host: string, script: string) => {
    const name = host.replace('10.0.0.', 'node');
    if (script.startsWith('crm_mon')) return STATUS;
    if (/^(timeout 10 )?cibadmin --query/.test(script)) return CIB;
    if (script.includes(' -s install')) return 'package manager: apt-get\nRemv pacemaker [2]\n';
    if (script.startsWith('echo "host'))
      return `host ${name}\nnode ${name}\npacemaker active\nfree 900\nconfiguration\n${createList(hasNames)}`;
    return script.startsWith('file=$(mktemp)') ? `<r><actions>${actions}</actions></r>` : '';
  };
  const hosts = new SimulatedHosts('node1', (host, { script }) => edit(answer(host, script)));
  hosts.files.set(`node1:${COROSYNC_CONF}`, createList(hasNames));
  const { session, takeErrors } = createTestSession(hosts.runCommand);
  const adopt = (...words: readonly string[]) =>
    new Shell(session).executeWords(['cluster', 'adopt', ...words]);
  /** Whether each pattern matches a command after that of the pattern before. */
  const hasSequence = (...patterns: readonly RegExp[]): boolean => {
    let start = 0;
    return patterns.every(pattern => {
      const index = hosts.commands.findIndex((command, i) => i >= start && pattern.test(command));
      start = index + 1;
      return index >= 0;
    });
  };
  return { adopt, hosts, hasSequence, takeErrors };
}

const MAINTENANCE_BEGINS = /maintenance-mode --update true/;
const MAINTENANCE_ENDS = /maintenance-mode --delete/;

test('adopt replaces the programs only in maintenance mode, and restores node attributes before its end', async () => {
  const { adopt, hasSequence, takeErrors } = createBench();
  assert.ok(await adopt('-y', 'pacemaker-ts'), takeErrors());
  assert.ok(
    hasSequence(
      MAINTENANCE_BEGINS,
      /10\.0\.0\.2: systemctl stop pacemaker/,
      /10\.0\.0\.2: .*mask pacemaker.*set -- 'pacemaker-ts'/s,
      /10\.0\.0\.2: systemctl start pacemaker/,
      /attrd_updater --node 'node2' --name 'pingd' --update '100'.*ticket_state id="site"/s,
      MAINTENANCE_ENDS,
    ),
  );
});

test('maintenance does not end if the cluster would then touch a service', async () => {
  const move = '<rsc_action action="move" resource="web" source="node2" dest="node1"/>';
  const { adopt, hasSequence, takeErrors } = createBench({ actions: move });
  assert.ok(!(await adopt('-y', 'pacemaker-ts')));
  assert.match(takeErrors(), /move web from node2 to node1/);
  assert.ok(hasSequence(MAINTENANCE_BEGINS));
  assert.ok(!hasSequence(MAINTENANCE_ENDS));
});

test('adopt changes nothing without a confirmation', async () => {
  const { adopt, hasSequence, takeErrors } = createBench();
  assert.ok(!(await adopt('pacemaker-ts')));
  assert.match(takeErrors(), /not confirmed; nothing was changed/);
  assert.ok(!hasSequence(MAINTENANCE_BEGINS));
  assert.ok(!hasSequence(/systemctl stop/));
});

test('adopt finds the names of nodes in the CIB if the nodelist has none', async () => {
  const { adopt, hasSequence, takeErrors } = createBench({ hasNames: false });
  assert.ok(await adopt('-y', 'pacemaker-ts'), takeErrors());
  assert.ok(hasSequence(/10\.0\.0\.2: systemctl start pacemaker/, MAINTENANCE_ENDS));
});

const DUMMY = '<primitive id="db" class="ocf" provider="pacemaker" type="Dummy"/>';
const CLONE = `<clone id="dbs"><meta_attributes id="m">
  <nvpair id="n" name="clone-node-max" value="2"/></meta_attributes>${DUMMY}</clone>`;

for (const [before, after, message] of [
  ['name="node2" online="true"', 'name="node2" online="false"', /node2 is not online/],
  ['with_quorum="true"', 'with_quorum="false"', /no DC with quorum/],
  [
    '<node id="2" uname',
    '<node id="9" uname="old"/><node id="2" uname',
    /old is in the CIB, but not in corosync.conf/,
  ],
  ['host node2', 'host renamed', /node2 would be named renamed/],
  ['pacemaker active', 'pacemaker inactive', /unit pacemaker is not active/],
  ['free 900', 'free 20', /has 20 MB free/],
  ['nodeid: 2', 'nodeid: 3', /corosync.conf has other nodes/],
  ['<resources/>', `<resources>${DUMMY}</resources>`, /the scheduler would start db/],
  ['<resources/>', '<resources><unknown/></resources>', /the CIB cannot be used: \S/],
  ['<resources/>', `<resources>${CLONE}</resources>`, /dbs has clone-node-max above 1/],
  ['Remv pacemaker', 'Remv sbd', /would remove sbd/],
  ['Remv pacemaker', 'Remv booth-pacemaker', /would remove booth-pacemaker/],
  ['package manager: apt-get', 'unknown', /cannot read the trial run/],
] as const) {
  test(`adopt changes nothing after the error ${message}`, async () => {
    const { adopt, hasSequence, takeErrors } = createBench({
      hasNames: false,
      edit: output => output.replace(before, after),
    });
    assert.ok(!(await adopt('-y', 'pacemaker-ts')));
    assert.match(takeErrors(), message);
    assert.ok(!hasSequence(MAINTENANCE_BEGINS));
  });
}

test('adopt stops no cluster manager if maintenance-mode has no effect', async () => {
  const edit = (output: string) => output.replace('maintenance-mode="true"', 'maintenance-mode="false"');
  const { adopt, hasSequence } = createBench({ edit });
  assert.ok(!(await adopt('-y', 'pacemaker-ts')));
  assert.ok(!hasSequence(/systemctl stop/));
});
