/**
 * A host is stopped or rebooted at random moments of an upgrade. It must stop its service and leave without being fenced.
 * `SEED` repeats a choice of moments, and `ROUNDS` changes their number.
 */
import assert from 'node:assert/strict';
import { randomInt } from 'node:crypto';
import type { TestContext } from 'node:test';
import { Random } from '../../src/core/base/random.ts';
import { Cluster, formatCorosyncConfiguration, formatCrash } from './cluster.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, sharePackage, testOnHosts } from './lab-test.ts';
import { buildReleasedPackage, PREVIOUS } from './releases.ts';
import { ScriptedServices } from './scripted-services.ts';

const SEED = Number(process.env.SEED ?? randomInt(1_000_000));
const ROUNDS = Number(process.env.ROUNDS ?? 20);
const POLL_MS = 200;

/**
 * Most of an upgrade's time goes into unpacking. So a moment is an event, after which the shell condition holds, and a delay
 * of at most so many milliseconds.
 */
const EVENTS = [
  { name: 'dpkg has started', condition: 'true', maxDelay: 3000 },
  { name: 'the reload has begun', condition: '[ "$(show ActiveState pacemaker)" != active ]', maxDelay: 50 },
  { name: 'pacemakerd has ended', condition: '! kill -0 $daemon', maxDelay: 100 },
  { name: 'pacemakerd has ended', condition: '! kill -0 $daemon', maxDelay: 1000 },
  { name: 'dpkg has ended', condition: '[ -e /run/dpkg-has-ended ]', maxDelay: 1500 },
  { name: 'the executor has ended', condition: '! kill -0 $executor', maxDelay: 100 },
  { name: 'the executor has ended', condition: '! kill -0 $executor', maxDelay: 600 },
];

const INTERRUPTIONS = [
  'systemctl stop pacemaker',
  'systemctl reboot',
  // As a second upgrade does.
  'systemctl reload --no-block pacemaker; systemctl stop pacemaker',
];

/** Each host has the service of its own name, whenever it is online. */
async function startCluster(hosts: Hosts, packageFile: string) {
  await hosts.executeOnAll(`dpkg -i ${packageFile} && systemctl disable pacemaker`);
  const configuration = formatCorosyncConfiguration(hosts.names).replace('token: 1000', 'token: 5000');
  await hosts.writeFile('/etc/corosync/corosync.conf', `${configuration}system {\n  sched_rr: no\n}\n`);
  await hosts.executeOnAll('systemctl restart corosync pacemaker');
  const cluster = new Cluster(hosts);
  await cluster.waitUntilOnline();
  await cluster.enableFencing();
  const services = await ScriptedServices.install(hosts);
  for (const host of hosts.names) await services.add(host, { host });
  return { cluster, services };
}

function formatScript(
  packageFile: string,
  { condition, delay, interruption }: { condition: string; delay: number; interruption: string },
): string {
  return `show() { systemctl show -P "$@"; }
    daemon=$(show MainPID pacemaker) executor=$(show MainPID pacemaker-execd)
    rm -f /run/dpkg-has-ended
    (dpkg -i ${packageFile}; touch /run/dpkg-has-ended) >/var/log/upgrade.log 2>&1 &
    until ${condition} 2>/dev/null; do sleep 0.03; done
    sleep ${delay / 1000}
    ${interruption}`;
}

async function interruptUpgrades(hosts: Hosts, context: TestContext, oldPackage: string): Promise<void> {
  const newPackage = buildPresentPackage(hosts);
  const { cluster, services } = await startCluster(hosts, oldPackage);
  const random = new Random(SEED);
  const events = random.shuffle(EVENTS);
  context.diagnostic(`SEED=${SEED}`);
  for (let round = 0; round < ROUNDS; round += 1) {
    const [host, peer] = random.shuffle(hosts.names);
    const { name, condition, maxDelay } = events[round % events.length];
    // Until dpkg has configured the package, a reload would be that of the old unit, and no second upgrade can run.
    const interruptions = name === 'dpkg has started' ? INTERRUPTIONS.slice(0, -1) : INTERRUPTIONS;
    const [delay, interruption] = [random.below(maxDelay), random.pick(interruptions)];
    const moment = `${host}, ${delay} ms after ${name}: ${interruption}`;
    process.stdout.write(`${round + 1}. ${moment}\n`);
    for (const node of hosts.names) await services.waitUntilActive(node, { on: node });
    await hosts.execute(peer, 'crm_resource --wait --timeout 120s');
    const earlierCount = services.readOperations().length;
    const peerHosts = new Set<string | undefined>();
    const poller = setInterval(() => peerHosts.add(services.findHost(peer)), POLL_MS);
    context.after(() => clearInterval(poller));

    const script = formatScript(newPackage, { condition, delay, interruption });
    if (interruption.endsWith('reboot')) await runAndReboot(hosts, host, script);
    else {
      await hosts.execute(host, script);
      assert.notEqual(services.findHost(host), host, `the service runs on a stopped node (${moment})`);
      await waitUntil('dpkg has ended', () => hosts.succeeds(host, 'test -e /run/dpkg-has-ended'), 240_000);
    }
    await services.waitUntilActive(host, { on: peer });
    await hosts.execute(peer, 'crm_resource --wait --timeout 120s');
    clearInterval(poller);
    assert.deepEqual(hosts.readFencedHosts(), [], moment);
    assert.deepEqual([...peerHosts], [peer], moment);
    const operations = services.readOperations().slice(earlierCount);
    assert.deepEqual(
      operations.filter(line => !line.includes(' monitor ')),
      [`${host} stop ${host}`, `${host} start ${peer}`],
      moment,
    );

    if (oldPackage !== newPackage) await hosts.execute(host, `dpkg -i ${oldPackage}`);
    await hosts.execute(host, 'systemctl stop pacemaker-execd && systemctl start pacemaker');
    await cluster.waitUntilOnline();
  }
  const counts = await hosts.executeOnAll("journalctl | grep -c 'pacemaker-execd for the shutdown' || true");
  context.diagnostic(`stops that had to start an executor: ${counts.map(Number).join(' and ')}`);
}

async function runAndReboot(hosts: Hosts, host: string, script: string): Promise<void> {
  await hosts.execute(host, 'touch /run/not-rebooted');
  // The reboot can end the command.
  await hosts.succeeds(host, script);
  const hasBooted = () => hosts.succeeds(host, '! test -e /run/not-rebooted && systemctl start dbus');
  await waitUntil(`${host} has booted`, hasBooted, 240_000);
}

testOnHosts(
  'the worst moments of an upgrade, made long by settings of the units',
  2,
  async (hosts, context) => {
    const { cluster, services } = await startCluster(hosts, buildPresentPackage(hosts));
    const run = (command: string) => hosts.execute('node1', command);
    const readDaemon = () => run('systemctl show -P MainPID pacemaker');
    const check = (title: string, settings: Record<string, string>, body: () => Promise<unknown>) =>
      context.test(title, async () => {
        await run(
          'rm -rf /run/systemd/system/pacemaker*.d; systemctl daemon-reload; systemctl start pacemaker',
        );
        await cluster.waitUntilOnline();
        await services.waitUntilActive('node1', { on: 'node1' });
        await run('crm_resource --wait --timeout 120s');
        for (const [unit, lines] of Object.entries(settings))
          await hosts.writeFile(`/run/systemd/system/${unit}.service.d/test.conf`, `[Service]\n${lines}\n`);
        await run('systemctl daemon-reload');
        await body();
        assert.deepEqual(hosts.readFencedHosts(), []);
      });

    const slowDaemon = '/usr/local/bin/slow-pacemakerd';
    await hosts.writeFile(slowDaemon, 'sleep 25\nexec /usr/sbin/pacemakerd\n');
    const slowStart = { pacemaker: `ExecStart=\nExecStart=/bin/sh ${slowDaemon}` };
    await check('the old pacemakerd serves until a slow new one has loaded', slowStart, async () => {
      const [daemon, operations] = [await readDaemon(), services.readOperations()];
      await run('systemctl reload pacemaker && crm_resource --wait --timeout 120s');
      assert.notEqual(await readDaemon(), daemon);
      assert.deepEqual(services.readOperations(), operations);
    });

    const brokenStart = { pacemaker: 'ExecStart=\nExecStart=/bin/false' };
    await check('the old pacemakerd stays if the new one cannot start', brokenStart, async () => {
      const daemon = await readDaemon();
      assert.equal(await hosts.succeeds('node1', 'systemctl reload pacemaker'), false);
      assert.equal(await readDaemon(), daemon);
    });

    const noExecutor = {
      pacemaker: 'ExecReload=\nExecReload=/bin/sleep 60',
      'pacemaker-execd': 'RestartSec=1h',
    };
    await check('a stop that kills the reload gets an executor', noExecutor, async () => {
      await run(`systemctl reload --no-block pacemaker
      until [ "$(systemctl show -P ControlPID pacemaker)" != 0 ]; do sleep 0.1; done
      kill -KILL $(systemctl show -P MainPID pacemaker-execd); systemctl stop pacemaker`);
      assert.notEqual(services.findHost('node1'), 'node1');
      assert.equal(await run('pidof pacemakerd pacemaker-execd; pgrep -x service-control || true'), '');
      await services.waitUntilActive('node1', { on: 'node2' });
    });

    await hosts.writeFile(slowDaemon, 'sleep 2\nexec /usr/sbin/pacemakerd\n');
    await check('a reboot while a crashed pacemakerd starts again', slowStart, async () => {
      await runAndReboot(hosts, 'node1', `${formatCrash(['pacemaker'])}\nsystemctl reboot`);
      await services.waitUntilActive('node1', { on: 'node2' });
      await run("journalctl | grep 'starting one for the shutdown'");
    });
  },
);

testOnHosts(
  `a host is stopped at ${ROUNDS} moments of an upgrade from the release before`,
  2,
  (hosts, context) => interruptUpgrades(hosts, context, sharePackage(hosts, buildReleasedPackage(PREVIOUS))),
);

testOnHosts(`a host is stopped at ${ROUNDS} moments of a reinstallation`, 2, (hosts, context) =>
  interruptUpgrades(hosts, context, buildPresentPackage(hosts)),
);
