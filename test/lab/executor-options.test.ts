/** `early-monitor`, `monitor-retries` and `stop-escalation` on a cluster node and on a remote node. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { testWithRemotes } from './remote-cluster.ts';

const AGENT = '/usr/lib/ocf/resource.d/lab/Stubborn';
const UNIT = `[Service]\nExecStart=/bin/sh -c "trap '' TERM; exec sleep 7775"\nTimeoutStopSec=1h\n`;
/** Each stop leaves it in the state `failed`. */
const PAUSED_UNIT = `[Service]\nExecStart=/bin/sh -c "trap 'exit 143' TERM; sleep 7770 & wait"\n`;
const HOSTS = ['node2', 'node3'];
const LOG = '/var/log/pacemaker/pacemaker.log';

/** With a monitor each hour, only a hint can make the cluster notice a failure. */
const formatServices = host =>
  [
    [`daemon-${host}`, 'ocf:lab:Stubborn'],
    [`other-${host}`, 'ocf:lab:Stubborn'],
    [`unit-${host}`, 'systemd:stubborn'],
    [`paused-${host}`, 'systemd:paused'],
  ]
    .map(
      ([
        id,
        agent,
      ]) => `primitive ${id} ${agent} op monitor interval=1h timeout=8s op stop timeout=8s interval=0
location ${id}-location ${id} resource-discovery=exclusive inf: ${host}`,
    )
    .join('\n');

testWithRemotes(
  'the options of the executor',
  { kind: 'ours', members: 2, remotes: 1 },
  async (cluster, context) => {
    const { hosts } = cluster;
    await hosts.writeFile(AGENT, readFileSync(`${import.meta.dirname}/Stubborn`, 'utf8'));
    await hosts.writeFile('/etc/systemd/system/stubborn.service', UNIT);
    await hosts.writeFile('/etc/systemd/system/paused.service', PAUSED_UNIT);
    await hosts.executeOnAll(`chmod +x ${AGENT}; systemctl daemon-reload`);
    await cluster.configure(`rsc_defaults early-monitor=true monitor-retries=1 stop-escalation=kill
primitive node3 ocf:pacemaker:remote op monitor interval=30s
location holder node3 inf: node1
${HOSTS.map(formatServices).join('\n')}`);
    await cluster.waitForNodes('node3');
    await cluster.settle();
    const until = (host, command) => cluster.waitFor(command, () => hosts.succeeds(host, command));
    const readId = async (host, name) => (await hosts.execute(host, `cat /run/${name}-${host}.id`)).trim();

    async function expectRecovery(host, printId) {
      const id = (await hosts.execute(host, printId)).trim();
      await hosts.execute(host, `pkill -9 -P ${id}; kill -9 ${id}`);
      await until(host, `id=$(${printId}) && [ "$id" != ${id} ] && [ "$id" -gt 0 ]`);
      await cluster.settle();
      await cluster.run('crm_resource --cleanup');
      await cluster.settle();
    }

    for (const host of HOSTS) {
      const [daemon, unit] = [`daemon-${host}`, `unit-${host}`];

      await cluster.check(context, `${host}: a script pauses a unit, and no monitor runs early`, async () => {
        for (const stop of ['systemctl stop paused', 'kill $(systemctl show -P MainPID paused)'])
          await hosts.execute(
            host,
            `${stop}; sleep 5; ! systemctl is-active paused && systemctl start paused && sleep 1`,
          );
        assert.deepEqual(await cluster.readFailures(), []);
      });

      await cluster.check(context, `${host}: a monitor finds a stopped unit while dpkg runs`, async () => {
        await hosts.execute(
          host,
          `cp /bin/sleep /root/dpkg; systemd-run --unit=upgrade /root/dpkg 1h; systemctl stop paused
          systemctl reset-failed paused; crm_resource --hint -r paused-${host}`,
        );
        await until(host, 'systemctl is-active paused');
        assert.match(
          await cluster.run('crm_mon -1 --output-as=xml'),
          /<failure op_key="paused[^>]* exitcode="7"/,
        );
        await cluster.run('crm_resource --cleanup');
        await cluster.settle();
      });

      await cluster.check(context, `${host}: one stalled monitor restarts nothing`, async () => {
        const id = await readId(host, 'daemon');
        await hosts.execute(host, `touch /run/${daemon}.stall; crm_resource --hint -r ${daemon}`);
        await until(
          host === 'node3' ? 'node1' : host,
          `grep -A99 'monitor of ${daemon} is repeated' ${LOG} | grep -q 'monitor of ${daemon}: ok'`,
        );
        assert.deepEqual(await cluster.readFailures(), []);
        assert.equal(await readId(host, 'daemon'), id);
        await until(
          'node1',
          `crm history events | grep -q 'monitor of ${daemon} on ${host} .*repeated.*sleep 7776'`,
        );
      });

      await cluster.check(
        context,
        `${host}: a killed daemon and a killed unit are noticed at once`,
        async () => {
          await expectRecovery(host, `cat /run/${daemon}.id`);
          await expectRecovery(host, 'systemctl show -P MainPID stubborn');
        },
      );

      await cluster.check(
        context,
        `${host}: services that ignore SIGTERM are stopped without a fencing`,
        async () => {
          const [id, otherId] = [await readId(host, 'daemon'), await readId(host, 'other')];
          await cluster.run(`crm resource stop ${daemon} ${unit}`);
          await cluster.settle();
          assert.deepEqual([await cluster.readFailures(), hosts.readFencedHosts()], [[], []]);
          assert.match(
            await hosts.execute(host, `grep killed ${LOG}`),
            new RegExp(`stop of ${daemon}: killed .*${id} \\(sleep\\)`),
          );
          const left = await hosts.execute(host, `pgrep -f '^sleep 777[57]'`);
          assert.equal(left.trim(), `${otherId}\n${await hosts.execute(host, `pgrep -P ${otherId}`)}`.trim());
        },
      );
    }

    await cluster.check(context, 'the watch survives a restart of both daemons', async () => {
      await hosts.execute('node2', 'systemctl kill --kill-who=main -s KILL pacemaker-execd pacemaker');
      await until('node2', `ls -l /proc/$(systemctl show -P MainPID pacemaker-execd)/fd | grep -q pidfd`);
      await cluster.settle();
      await expectRecovery('node2', 'cat /run/other-node2.id');
    });

    await cluster.check(context, 'an unmanaged resource has no early monitor', async () => {
      const hasWatch = 'ls -l /proc/$(systemctl show -P MainPID pacemaker-execd)/fd | grep -q pidfd';
      await until('node2', hasWatch);
      await cluster.run('crm resource unmanage other-node2');
      await until('node2', `! ${hasWatch}`);
      await cluster.run('crm resource manage other-node2');
      await until('node2', hasWatch);
    });

    await cluster.check(context, 'a stop that fails again ends in a fencing', async () => {
      const events = cluster.watch();
      await hosts.execute('node2', 'touch /run/other-node2.broken');
      await cluster.run('crm resource stop other-node2');
      await cluster.waitForFencing('node2', events);
    });
  },
);
