import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createProcedureBench, SERVICES } from '../../../test/support/clusters/procedure-fixture.ts';
import { ProcedureSite } from '../../../test/support/hosts/procedure-site.ts';
import { createTestFolder } from '../../../test/support/hosts/test-folder.ts';

/** The shell runs on a. The operation that kills a service ends it in the simulated world. */
function setUp(context, statements = SERVICES) {
  const scripts = [];
  const bench = createProcedureBench(context, statements, {
    runCommand: async ({ script, operation }) => {
      const service = operation?.kind === 'cause-fault' ? operation.drill.subject : undefined;
      if (service === undefined) return { status: 127, output: '', errors: '' };
      assert.ok(script.includes(`--force-kill --resource '${service}'`));
      scripts.push(script);
      const node = bench.cluster.node('a');
      bench.cluster.world.truth.set(service, node.member.name, undefined);
      node.executor.watches.handleEnd(service);
      return { status: 0, output: `${Math.floor(node.clock())}\n`, errors: '' };
    },
  });
  return Object.assign(bench, { scripts });
}

test('a drill kills a service, prints the times beside the prediction, and leaves no trace but in the history', async context => {
  const { crm, cluster, readConfiguration } = setUp(context, `${SERVICES}; rsc_defaults early-monitor=true`);
  const before = readConfiguration();
  const { status, output, errors } = await crm('cluster drill service web -y');
  assert.equal(status, 0, errors);
  assert.match(
    output,
    /1\. kill web on a\n.*has passed\.\n +measured +predicted\nnoticing +(\d+ ms|0\.\d s) +at once with a hint, else up to 10 s\nstarting .*restored/s,
  );
  assert.deepEqual(cluster.listRuns('web'), ['stop a', 'start a']);
  assert.equal(readConfiguration(), before);
  // A failure that was left would be a reason to refuse.
  assert.equal((await crm('cluster drill service web --plan')).status, 0);
  assert.match(
    (await crm('cluster health')).output,
    /service: .* \d{4} \(web a\)\n {2}cut: not in the history/,
  );
});

test('crash_test has a node fenced, waits for its return, and moves its services back', async context => {
  const bench = setUp(context, `${SERVICES}; rsc_defaults resource-stickiness=1000`);
  bench.node = 'c';
  const { status, output, errors } = await bench.crm('cluster crash_test --fence-node a -f');
  assert.equal(status, 0, errors);
  assert.match(output, /\nfencing .*\nstarting .*web: [\d.]+ m?s \(estimated\).*restored/s);
  assert.equal(bench.cluster.listRuns('web').at(-1), 'start a');
  assert.equal(bench.findPrimary(), 'a');
});

test('a drill fails if the service does not return', async context => {
  const { crm, cluster } = setUp(context);
  const behave = cluster.world.agentBehaviour.bind(cluster.world);
  cluster.world.agentBehaviour = run => ({ ...behave(run), startFailureShare: 1 });
  const { status, errors } = await crm('cluster drill service web -y');
  assert.equal(status, 2);
  assert.match(errors, /web does not run/);
  assert.match((await crm('cluster health')).output, /service: not in the history/);
});

test('a drill whose restart fails keeps that failure, and moves nothing back', async context => {
  const { crm, cluster } = setUp(context);
  const behave = cluster.world.agentBehaviour.bind(cluster.world);
  cluster.world.agentBehaviour = run => ({ ...behave(run), startFailureShare: Number(run.node === 'a') });
  const { status, output, errors } = await crm('cluster drill service web -y');
  assert.equal(status, 2);
  assert.match(errors, /the drill has failed\n.*the start of web has failed on a/);
  assert.doesNotMatch(output, /has passed|the cleanup/);
  assert.match(cluster.listRuns('web').join(), /^stop a,start a,stop a,start [bc]$/);
});

test('a drill that is unsafe, unclear or not confirmed causes no fault', async context => {
  const { crm, cluster, scripts } = setUp(
    context,
    `${SERVICES}; primitive blind ocf:pacemaker:Dummy; primitive local ocf:pacemaker:Dummy op monitor interval=10s
    location only-b local rule -inf: #uname ne b`,
  );
  const refusals = {
    'drill service web': /not confirmed/,
    'drill service blind -y': /has no monitor/,
    'drill service db -y': /one primitive of db: name one of store/,
    'drill service web c -y': /does not run on c/,
    'drill fence b -y': /local does not run afterwards; --may-stop/,
    'drill fence z -y': /no node z/,
    'drill cut c -y': /needs a cluster with Corosync/,
    'drill daemon sshd -y': /usage/,
    'crash_test --kill-sbd --kill-corosync -f': /needs one of/,
  };
  for (const [line, reason] of Object.entries(refusals)) {
    const { status, errors } = await crm(`cluster ${line}`);
    assert.equal(status, 1, line);
    assert.match(errors, reason);
  }
  assert.deepEqual(scripts, []);
  assert.deepEqual(cluster.listRuns('local'), []);
});

test('a drill warns if its fencing has moved no service', async () => {
  const site = new ProcedureSite(3);
  assert.match((await site.crm('cluster drill fence c')).errors, /proven the fencing, but no failover/);
  for (const line of ['fence b', 'service web'])
    assert.equal((await site.crm(`cluster drill ${line} --stay`)).errors, '');
});

test('the plan of a cut between two nodes has its reasons, and warns that either node can be fenced', async () => {
  const { output, errors } = await new ProcedureSite().crm('cluster drill cut b --plan');
  assert.match(output, /\* .*fenced \(\w.*\)\n/);
  assert.match(errors, /either can be fenced/);
});

test('a drill in a node folder leaves the firewall of the machine alone', async context => {
  const scripts = [];
  const runCommand = async ({ script }) => {
    scripts.push(script);
    return { status: 1, output: '', errors: '' };
  };
  const environment = { PCMK_node_folder: createTestFolder(context) };
  const { crm } = createProcedureBench(context, SERVICES, { runCommand, environment });
  assert.match((await crm('cluster drill cut b -y')).errors, /needs a cluster with Corosync/);
  assert.doesNotMatch(scripts.join(), /corosync\.conf|nft/);
});

test('a drill is refused if ssh does not reach its host', async () => {
  const site = new ProcedureSite(3);
  site.host('b').hasSsh = false;
  const { status, errors } = await site.crm('cluster drill cut b');
  assert.match(errors, /cannot connect to b over ssh/);
  assert.equal(status, 1);
});
