import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { formatCall } from '../../../test/support/hosts/fake-hosts.ts';
import { failCommand } from '../../../test/support/hosts/fake-operations.ts';
import { ModelCluster } from '../../../test/support/hosts/model-cluster.ts';
import { createModelShell, takeFingerprint } from '../../../test/support/hosts/model-shell.ts';
import { needsLinux } from '../../../test/support/hosts/needs-linux.ts';
import { SimulatedHosts } from '../../../test/support/hosts/simulated-hosts.ts';
import { createTestSession } from '../../../test/support/hosts/test-session.ts';
import { element } from '../../core/xml/element.ts';
import { FILTER_UNIT } from '../hosts/scripts/daemon-trial.ts';
import { Shell } from '../shell/shell.ts';
import { connectRemotes } from './restart-tasks.ts';
import { checkScheduler } from './takeover-checks.ts';

/**
 * A cluster with one service. `actions`: the actions that the cluster would start at the end of maintenance. `edit`
 * changes the output of all commands.
 */
function createBench({ actions = '', hasNames = true, edit = (output: string) => output } = {}) {
  const cluster = new ModelCluster(2);
  cluster.status.hasTicket = true;
  cluster.cib.closed.set('node1', 'failure');
  if (!hasNames)
    for (const [path, text] of cluster.files) cluster.files.set(path, text.replace(/ name: .*/g, ''));
  const wrap = run => async command => {
    const result = await run(command);
    return { ...result, output: edit(result.output.replace('<actions>', `$&${actions}`)) };
  };
  const { session, commands, takeErrors, takeOutput } = createModelShell(cluster, { wrap });
  const adopt = (...words: readonly string[]) =>
    new Shell(session).executeWords(['cluster', 'adopt', ...words]);
  /** Whether each pattern matches a command after that of the pattern before. */
  const hasSequence = (...patterns: readonly RegExp[]): boolean => {
    let start = 0;
    return patterns.every(pattern => {
      const index = commands.findIndex((command, i) => i >= start && pattern.test(command));
      start = index + 1;
      return index >= 0;
    });
  };
  return { adopt, cluster, hasSequence, takeErrors, takeOutput };
}

const MAINTENANCE_BEGINS = /maintenance-mode --update true/;
const MAINTENANCE_ENDS = /maintenance-mode --delete/;

test('adopt replaces the programs only in maintenance mode, and restores node attributes before its end', async () => {
  const { adopt, hasSequence, takeErrors } = createBench();
  assert.ok(await adopt('-y', 'pacemaker-ts'), takeErrors());
  assert.ok(
    hasSequence(
      MAINTENANCE_BEGINS,
      /node2: systemctl stop pacemaker/,
      /node2: (?=.*mask pacemaker).*set -- .*'pacemaker-ts'/s,
      /node2: .*systemctl start corosync pacemaker/s,
      /attrd_updater --node 'node1' --name 'fail-count-shop' --update 'INFINITY'.*ticket_state id="site"/s,
      MAINTENANCE_ENDS,
    ),
  );
});

test('after the way back, adopt names the options that Pacemaker ignores', async () => {
  const { adopt, cluster, takeErrors } = createBench();
  cluster.cib.properties.set('dc-version', '2.1.5');
  cluster.cib.properties.set('verify-stop', 'true');
  assert.ok(await adopt('-y', 'pacemaker-ts'));
  assert.match(takeErrors(), /Pacemaker ignores these options.*: verify-stop$/m);
});

test('the way back is refused before its first step while a resource has an agent that Pacemaker lacks', async () => {
  const carrier =
    '<clone id="watch"><primitive id="cable" class="ocf" provider="pacemaker" type="carrier"/></clone>';
  const { adopt, cluster, takeErrors } = createBench({
    edit: output => output.replace('Remv pacemaker ', 'Remv pacemaker-ts '),
  });
  cluster.cib.resources.set('watch', carrier);
  const before = takeFingerprint(cluster);
  assert.ok(!(await adopt('-y', 'pacemaker')));
  assert.match(takeErrors(), /nothing was changed.*Pacemaker lacks the agent carrier of cable/s);
  assert.equal(takeFingerprint(cluster), before);

  cluster.cib.resources.clear();
  assert.ok(await adopt('-y', 'pacemaker'), takeErrors());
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
  assert.ok(!hasSequence(/systemctl stop pacemaker/));
});

test('adopt finds the names of nodes in the CIB if the nodelist has none', async () => {
  const { adopt, hasSequence, takeErrors } = createBench({ hasNames: false });
  assert.ok(await adopt('-y', 'pacemaker-ts'), takeErrors());
  assert.ok(hasSequence(/10\.0\.0\.2: .*systemctl start corosync pacemaker/s, MAINTENANCE_ENDS));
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
  [' name --\nnode2', ' name --\nrenamed', /node2 would be named renamed/],
  [/active pacemaker(?=.*freeMegabytes)/s, 'inactive pacemaker', /unit pacemaker is not active/],
  ['\n900', '\n20', /has 20 MB free/],
  [/(freeMegabytes.*)nodeid: 2/s, '$1nodeid: 3', /corosync.conf has other nodes/],
  ['<resources>', `$&${DUMMY}`, /the scheduler would start db/],
  ['<resources>', '$&<unknown/>', /the CIB cannot be used: \S/],
  ['<resources>', `$&${CLONE}`, /dbs has clone-node-max above 1/],
  [
    /<resources>(.*)<status>/s,
    `<resources><primitive id="far" class="ocf" provider="pacemaker" type="remote"/>$1<status>`,
    /the state of far is unknown/,
  ],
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
  const edit = (output: string) =>
    output.replace('maintenance-mode" value="true"', 'maintenance-mode" value="false"');
  const { adopt, hasSequence } = createBench({ edit });
  assert.ok(!(await adopt('-y', 'pacemaker-ts')));
  assert.ok(!hasSequence(/systemctl stop pacemaker/));
});

const RECORD = 'node1:/var/lib/pacemaker/takeover.json';

/** The cluster as a takeover leaves it after the stop, with this record. */
function createInterrupted(record: string) {
  const bench = createBench();
  const { cluster } = bench;
  cluster.cib.properties.set('maintenance-mode', 'true');
  for (const host of cluster.online) cluster.stop(host, 'pacemaker');
  cluster.settle();
  cluster.files.set(RECORD, record);
  return bench;
}

test('adopt continues with the record of 0.3.0', async () => {
  const tickets = '<status><tickets><ticket_state id="site" granted="true"/></tickets></status>';
  const record = { active: ['shop is Started on node2'], attributes: [], remoteNodes: [], tickets };
  const { adopt, cluster, takeErrors } = createInterrupted(JSON.stringify(record));
  assert.ok(await adopt('-y', 'pacemaker-ts'), takeErrors());
  assert.ok(cluster.status.hasTicket && !cluster.isInMaintenance && !cluster.files.has(RECORD));
});

test('a damaged record, or one with other services, does not end the maintenance', async () => {
  for (const [record, message] of [
    ['{"active":', /takeover.json: it is not JSON/],
    ['{"active":[]}', /takeover.json: record.attributes is missing/],
    ['{"active":["db is Started on node1"],"attributes":[]}', /before: db is Started on node1/],
  ]) {
    const { adopt, cluster, takeErrors } = createInterrupted(record);
    assert.ok(!(await adopt('-y', 'pacemaker-ts')));
    assert.match(takeErrors(), message);
    assert.ok(cluster.isInMaintenance);
  }
});

test('a record is ignored if an administrator has ended the maintenance since', async () => {
  const { adopt, cluster, takeErrors } = createBench();
  cluster.files.set(RECORD, '{"active":["db is Started on node1"],"attributes":[]}');
  assert.ok(await adopt('-y', 'pacemaker-ts'), takeErrors());
});

test('the maintenance mode ends for the connection of a remote node only if nothing else would happen', async () => {
  const move = '<rsc_action action="move" resource="shop" source="node2" dest="node1"/>';
  for (const actions of ['', move]) {
    const hosts = new SimulatedHosts(
      'node1',
      () =>
        `<r><nodes><node name="far" type="remote" online="true"/></nodes><actions>${actions}</actions></r>`,
    );
    const { kind } = await connectRemotes(createTestSession(hosts.runCommand).session, {
      record: { remoteNodes: ['far'], attributes: [] },
    });
    const hasEnded = hosts.commands.some(command => /^crm_attribute.*--update false/m.test(command));
    assert.equal(kind === 'ok', actions === '');
    assert.equal(hasEnded, actions === '');
  }
});

test('a document that passes without a schema, and that the scheduler refuses, cannot be adopted', async () => {
  const problems = await checkScheduler({ environment: {} }, element('other', { 'validate-with': 'none' }));
  assert.match(problems.join(), /the CIB cannot be used: .*cib.xml: not a CIB/);
});

for (const status of [1, 255])
  test(`adopt changes nothing if the trial of the new daemons ends with status ${status} on one host`, async () => {
    const cluster = new ModelCluster(2);
    const before = takeFingerprint(cluster);
    const wrap = next => command =>
      formatCall(command).startsWith('node2: try-daemons')
        ? failCommand(status, 'no executable memory')
        : next(command);
    const result = await createModelShell(cluster, { wrap }).crm('cluster adopt -y pacemaker-ts');
    assert.equal(result.status, 1);
    assert.match(
      result.errors,
      /node2: cannot start .*: no executable memory\n.*continues to run; nothing was changed/,
    );
    assert.equal(takeFingerprint(cluster), before);
  });

test('the unit of a trial has the restrictions of the real one, but neither its commands nor its dependencies', {
  skip: needsLinux,
}, () => {
  const kept = '[Service]\nMemoryDenyWriteExecute=yes\nExecPaths=/usr \\\n /opt\n';
  const input = `[Unit]\nOnFailure=reboot.target\n${kept} ExecStopPost = sh -c \\\n# note\n User=x\nPIDFile=/run/p\nRuntimeDirectory=crm\nFailureAction=reboot\n[Install]\nAlias=a`;
  assert.equal(
    execFileSync('sh', ['-c', FILTER_UNIT], { input, encoding: 'utf8' }),
    `${kept}ReadWritePaths=/run/crm\n`,
  );
});

test('adopt ends with one line on early-monitor and self-heal, unless it has gone back to Pacemaker', async () => {
  for (const [version, isAdvised] of [
    ['2.1.5 (pacemaker-ts 0.6.0)', true],
    ['2.1.5-a3f44794f94', false],
  ]) {
    const pair = `<nvpair id="version" name="dc-version" value="${version}"/>`;
    const edit = output => output.replace('</cluster_property_set>', `${pair}$&`);
    const { adopt, takeErrors, takeOutput } = createBench({ edit });
    assert.ok(await adopt('-y', 'pacemaker-ts'), takeErrors());
    assert.equal(/early-monitor=true self-heal=true\n$/.test(takeOutput()), isAdvised, version);
  }
});
