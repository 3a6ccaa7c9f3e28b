/**
 * A move with a gate and `reset-connections`, in which the command, the executor or the host is killed at each step, or the pooler is
 * away. The service is `Stateful`, so that a trial takes seconds. `FAULTS` is a pattern for the titles of the trials.
 */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { Cluster, formatCorosyncConfiguration, formatCrash } from './cluster.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { installPooler, isPaused, PGBOUNCER } from './pooler.ts';

const NODES = ['node1', 'node2'];
const POOLER = 'node3';
const SLOW_MS = 240_000;
const GATE_AGENT = '/usr/lib/pacemaker-ts/agents/ocf/pacemaker/gate';
const OPEN = '/usr/local/sbin/pooler RESUME';

const STEPS = ['close', 'IPaddr2-stop', 'Stateful-demote', 'Stateful-promote', 'IPaddr2-start', 'open'];

/** The first action that reaches the step in the file `step` records its host, and waits until that file is deleted. */
const formatHold = (folder: string): string => `#!/bin/sh
[ "$(cat ${folder}/step 2>/dev/null)" = "$1" ] && [ ! -e ${folder}/reached ] || exit 0
hostname >${folder}/reached
while [ -e ${folder}/step ]; do sleep 0.1; done`;

const SERVICE = `primitive copy ocf:pacemaker:Stateful op monitor interval=2s role=Promoted op monitor interval=3s role=Unpromoted
clone db copy meta promotable=true
primitive address ocf:heartbeat:IPaddr2 params ip=10.77.0.100 meta verify-stop=true reset-connections=true op monitor interval=10s
colocation with-primary inf: address db:Promoted
order after-promotion Mandatory: db:promote address:start
rsc_defaults resource-stickiness=1000
property load-threshold=10000%
`;

async function createCluster(hosts: Hosts): Promise<Cluster> {
  const servers = hosts.selectFirst(NODES.length);
  const cluster = new Cluster(servers);
  await servers.allowSsh();
  const configuration = formatCorosyncConfiguration(NODES, { tokenMs: 5000 });
  await cluster.start(buildPresentPackage(hosts), { configuration });
  await cluster.enableFencing();
  await installPooler(hosts);

  await servers.writeFile('/usr/local/bin/hold', formatHold(hosts.sharedFolder));
  await servers.writeFile('/root/service.crm', SERVICE);
  await servers.executeOnAll(`set -e; chmod +x /usr/local/bin/hold
    sed -i '1a /usr/local/bin/hold IPaddr2-$1' /usr/lib/ocf/resource.d/heartbeat/IPaddr2
    sed -i '1a /usr/local/bin/hold Stateful-$1' ${GATE_AGENT.replace(/gate$/, 'Stateful')}`);
  await hosts.execute(
    'node1',
    `set -e; crm --wait configure load update /root/service.crm
    crm --wait script run gate resource=db close='/usr/local/sbin/pooler PAUSE; hold close' open='hold open; ${OPEN}' patience=10s lease=25s
    crm --wait resource meta gate set verify-stop true`,
  );
  return cluster;
}

testOnHosts(
  'no fault in a move leaves a pooler paused in silence, or a rule in nftables',
  3,
  async (hosts, context) => {
    const cluster = await createCluster(hosts);
    const run = (command: string) => hosts.execute('node1', `exec 2>&1; ${command}`);
    const readHealth = () => run('crm_mon -s; true');
    const awaitHealth = (pattern: RegExp) =>
      waitUntil(`the health is ${pattern}`, async () => pattern.test(await readHealth()), SLOW_MS);
    const awaitResume = () =>
      waitUntil('the pooler is resumed', async () => !(await isPaused(hosts)), SLOW_MS);

    /** node1 can be fenced meanwhile. */
    async function awaitRest(): Promise<void> {
      const isIdle = () => hosts.succeeds('node1', 'crm_resource --wait --timeout 60s');
      await waitUntil('the cluster is idle', isIdle, SLOW_MS);
      await cluster.waitUntilOnline();
      await waitUntil('the cluster is idle with both nodes', isIdle, SLOW_MS);
    }

    /** Returns the node of the primary, and the other one. */
    async function repair(): Promise<readonly string[]> {
      await awaitRest();
      await run('crm resource clear db; crm resource cleanup; crm_resource --wait --timeout 120s');
      await waitUntil('the gate runs', async () => (await cluster.findNodeOf('gate')) !== undefined);
      const source = await cluster.findNodeOf('gate');
      return [source, NODES.find(node => node !== source)];
    }

    /** `body` returns the hosts that it has killed. No other one may be fenced. */
    async function runTrial(
      title: string,
      body: (source: string, target: string) => Promise<string[] | undefined>,
    ) {
      if (!new RegExp(process.env.FAULTS ?? '').test(title)) return;
      await context.test(title, async () => {
        const [source, target] = await repair();
        const fencedBefore = hosts.readFencedHosts().length;
        const mayBeFenced = (await body(source, target)) ?? [];

        await awaitResume();
        await awaitRest();
        assert.equal(await isPaused(hosts), false);
        for (const node of NODES)
          assert.doesNotMatch(await hosts.execute(node, 'nft list ruleset'), /pacemaker/);
        assert.notEqual(await cluster.findNodeOf('address'), undefined);

        const fenced = hosts.readFencedHosts().slice(fencedBefore);
        context.diagnostic(`${title}: fenced ${fenced.join() || 'none'}; ${(await readHealth()).trim()}`);
        assert.deepEqual(
          fenced.filter(node => !mayBeFenced.includes(node)),
          [],
        );
      });
    }

    const [stepFile, reachedFile] = ['step', 'reached'].map(name => `${hosts.sharedFolder}/${name}`);
    const readHolder = () => (existsSync(reachedFile) ? readFileSync(reachedFile, 'utf8').trim() : '');

    for (const victim of ['command', 'executor', 'host'])
      for (const step of STEPS)
        await runTrial(`the ${victim} is killed at ${step}`, async (source, target) => {
          rmSync(reachedFile, { force: true });
          writeFileSync(stepFile, step);
          const command = `echo $$ >/run/command.pid; exec crm resource switchover db ${target}`;
          await hosts.execute(source, `setsid -f sh -c '${command}' </dev/null >/run/command.log 2>&1`);
          await waitUntil(`the move reaches ${step}`, async () => readHolder() !== '');
          const holder = readHolder();

          try {
            assert.ok(await isPaused(hosts));
            if (step === 'IPaddr2-stop')
              assert.match(await hosts.execute(holder, 'nft list ruleset'), /10\.77\.0\.100 timeout/);
            if (victim === 'command') await hosts.execute(source, 'kill -9 $(cat /run/command.pid)');
            else if (victim === 'executor') await hosts.execute(holder, formatCrash(['pacemaker-execd']));
            else await hosts.control('kill', holder);
          } finally {
            rmSync(stepFile);
          }

          // The fencing boots the host again.
          if (victim === 'host')
            await waitUntil(`${holder} has booted`, () => hosts.succeeds(holder, 'true'), SLOW_MS);
          await waitUntil(
            'the command has ended',
            async () => !(await hosts.succeeds(source, 'kill -0 $(cat /run/command.pid)')),
            SLOW_MS,
          );
          return victim === 'host' ? [holder] : [];
        });

    for (const [situation, takeAway, bringBack] of [
      ['stopped', 'systemctl stop pgbouncer', 'systemctl start pgbouncer'],
      ['frozen', 'systemctl kill -s STOP pgbouncer', 'systemctl kill -s CONT pgbouncer'],
    ])
      await runTrial(`the pooler is ${situation} during two moves`, async (source, target) => {
        await hosts.execute(POOLER, takeAway);
        await run(`crm resource switchover db ${target}`);
        await awaitHealth(new RegExp(`WARN.*gate cannot open on ${target}`));
        await run(`crm resource switchover db ${source}`);

        await hosts.execute(POOLER, bringBack);
        await awaitHealth(/^(?!.*gate)CLUSTER/);
      });

    await runTrial('open is misquoted', async (_, target) => {
      await run(`crm --wait resource param gate set open "${OPEN}'"`);
      await awaitHealth(/WARN.*gate cannot open/);
      await run(`crm resource switchover db ${target}`);
      assert.equal(await isPaused(hosts), false);

      await run(`crm --wait resource param gate set open '${OPEN}'`);
      await awaitHealth(/^(?!.*gate)CLUSTER/);
    });

    await runTrial('the gate is stopped alone, and only its timer opens', async () => {
      await run('crm --wait resource stop gate');
      assert.ok(await isPaused(hosts));
      await awaitResume();
      await run('crm --wait resource start gate');
    });

    for (const [fault, damage] of [
      ['missing', `rm ${GATE_AGENT}`],
      ['hanging', `sed -i '1a [ $1 != stop ] || sleep 100' ${GATE_AGENT}`],
    ])
      await runTrial(`the agent is ${fault} on both nodes`, async (source, target) => {
        for (const node of NODES) await hosts.execute(node, `cp -a ${GATE_AGENT} /root/gate && ${damage}`);
        try {
          // As in Pacemaker, the stop of a missing agent stays due, so the cluster is not idle until the agent returns.
          await run(`crm node standby ${source}`);
          await waitUntil(
            'the address has moved',
            async () => (await cluster.findNodeOf('address')) === target,
          );
        } finally {
          for (const node of NODES) await hosts.execute(node, `cp -a /root/gate ${GATE_AGENT}`);
          await run(`crm node online ${source}; crm resource cleanup`);
        }
      });
  },
  [PGBOUNCER],
);
