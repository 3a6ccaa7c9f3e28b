/** The life of a cluster with sbd while SELinux enforces its policy. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { TRIAL_PASSED } from '../../src/crmsh/hosts/scripts/daemon-trial.ts';
import { PACKAGE_SCRIPTS } from '../../src/crmsh/hosts/scripts/packages.ts';
import { operations } from './configuration.ts';
import {
  initTwoNodes,
  loadConfiguration,
  SLOW_CLOCK,
  testInGuests,
  waitForAnswer,
  waitForMember,
} from './guest-test.ts';
import type { Guests } from './guests.ts';
import { PACKAGE_PATH, runInRoot } from './image.ts';
import { DOMAINS, installPolicy } from './selinux-policy.ts';

const FOLDER = '/usr/lib/pacemaker-ts';

const SBD_SETTINGS = `SBD_DEVICE=/dev/vdc
SBD_WATCHDOG_DEV=/dev/watchdog
SBD_PACEMAKER=yes
SBD_SYNC_RESOURCE_STARTUP=yes
`;

const AGENT = `#!/bin/sh
file=/run/resource-agents/domain
case $1 in
  meta-data) echo '<resource-agent name="Domain"><version>1.1</version><parameters/><actions/></resource-agent>' ;;
  start) attrd_updater -n started -U 1 && cat /proc/self/attr/current >$file ;;
  stop) rm -f $file ;;
  monitor) [ ! -e /etc/hang ] || sleep 100; [ -e $file ] || exit 7 ;;
esac
`;

/** Debian's policy lets no agent execute a server. */
const WEB_AGENT = DOMAINS.daemon === 'cluster_t' ? 'ocf:heartbeat:nginx' : 'systemd:nginx';

const CONFIGURATION = `
primitive domain ocf:heartbeat:Domain ${operations('interval=5s timeout=10s')}
primitive address ocf:heartbeat:IPaddr2 params ip=10.77.0.100 meta verify-stop=true ${operations()}
primitive web ${WEB_AGENT} ${operations()}
group site domain address web meta resource-stickiness=100
location site-on-node2 site 50: node2
`;

const LOGIN = `curl -sf -H 'Content-Type: application/json' -d '{"user":"anna","password":"a-long-password"}' http://127.0.0.1:7630/api/v1/login`;

function prepare(root: string): void {
  writeFileSync(join(root, 'usr/lib/ocf/resource.d/heartbeat/Domain'), AGENT, { mode: 0o755 });
  writeFileSync(join(root, 'etc/modules-load.d/watchdog.conf'), 'softdog\n');
  writeFileSync(join(root, 'etc/default/sbd'), SBD_SETTINGS);
  runInRoot(root, 'useradd -G haclient anna; echo anna:a-long-password | chpasswd');
  runInRoot(root, 'systemctl enable sbd');
  installPolicy(root);
}

const waitForSite = (guests: Guests, node: string): Promise<void> =>
  waitForAnswer(`${node} serves the site`, () =>
    guests.execute('router', `curl -sf -m 20 http://10.77.0.100/ | grep -x ${node}`),
  );

const readProcesses = async (guests: Guests, node: string): Promise<readonly string[]> =>
  (
    await guests.execute(
      node,
      'for unit in pacemaker pacemaker-execd sbd; do systemctl show -P MainPID $unit; done; pgrep -ox nginx',
    )
  )
    .trim()
    .split('\n');

async function expectDomains(guests: Guests, node: string): Promise<void> {
  const files = (await readProcesses(guests, node)).map(pid => `/proc/${pid}/attr/current`);
  const output = await guests.execute(node, `cut -d : -f 3 ${files.join(' ')} /run/resource-agents/domain`);
  const [pacemakerd, executor, sbd, service, agent] = output.split('\n');
  const { daemon } = DOMAINS;
  assert.deepEqual(
    { pacemakerd, executor, agent, sbd, service },
    { pacemakerd: daemon, executor: daemon, agent: daemon, sbd: DOMAINS.sbd, service: 'httpd_t' },
  );
}

/** In all boots: no denial names a program, a file or a type of the cluster. Corosync's own domain is permissive. */
async function expectNoDenials(guests: Guests): Promise<void> {
  assert.deepEqual(await guests.executeOnAll('getenforce'), ['Enforcing\n', 'Enforcing\n']);
  // This denial proves that the journal gets them.
  await guests.executeOnAll('! runcon system_u:system_r:httpd_t:s0 true && sleep 1 && journalctl --sync');
  const logs = await guests.executeOnAll('journalctl -o cat | grep -E "avc: +denied|SELINUX_ERR"');
  for (const log of logs) assert.match(log, /comm="runcon"/);
  const denials = logs
    .flatMap(log => log.split('\n'))
    .filter(line =>
      /pacemaker|cluster_|crm|sbd|execmem|comm="(?:node|MainThread|semodule|restorecon|setfiles)/.test(line),
    )
    .filter(line => !/scontext=\S+:corosync_t:/.test(line));
  assert.deepEqual(denials, []);
}

async function install(guests: Guests): Promise<void> {
  await guests.executeOnAll(`hostname >/var/www/html/index.html && dpkg -i ${PACKAGE_PATH}`);
  await guests.execute('node1', 'sbd -d /dev/vdc -1 120 -4 240 create');
}

async function startSite(guests: Guests): Promise<void> {
  // On a busy machine, Corosync pauses for nearly the usual timeout.
  await guests.executeOnAll('sed -i "s/token: .*/token: 6000/" /etc/corosync/corosync.conf');
  await guests.execute('node1', 'corosync-cfgtool -R');
  await loadConfiguration(guests, CONFIGURATION);
  await waitForSite(guests, 'node2');
  await expectDomains(guests, 'node2');
}

async function failOver(guests: Guests): Promise<void> {
  await guests.execute('node2', 'journalctl --sync && sync');
  await guests.cutPower('node2');
  await waitForSite(guests, 'node1');
  await expectDomains(guests, 'node1');
  await waitForMember(guests, 'node2');
}

/** dpkg replaces all files, and runs the scripts of an upgrade. */
async function upgrade(guests: Guests): Promise<void> {
  const [oldDaemon, oldExecutor, ...oldOthers] = await readProcesses(guests, 'node1');
  await guests.execute('node1', `dpkg -i ${PACKAGE_PATH}`);
  await waitForAnswer('the executor is replaced', () =>
    guests.execute(
      'node1',
      `[ ! -e /proc/${oldExecutor} ] && systemctl is-active pacemaker-execd && crm_resource --wait`,
    ),
  );
  const [daemon, , ...others] = await readProcesses(guests, 'node1');
  assert.notEqual(daemon, oldDaemon);
  assert.deepEqual(others, oldOthers);
  await expectDomains(guests, 'node1');
  await waitForAnswer('sbd is connected to the new pacemakerd', () =>
    guests.execute('node1', `grep -q qb-${daemon}- /proc/$(pgrep -f '^sbd: watcher: Pacemaker')/maps`),
  );
  assert.doesNotMatch(await guests.execute('node1', 'crm_mon -1'), /Failed/);
}

/** As `crm cluster adopt` does beside the running cluster manager. */
async function tryDaemons(guests: Guests): Promise<void> {
  const { script } = PACKAGE_SCRIPTS['try-daemons']({ packages: [PACKAGE_PATH] });
  assert.match(await guests.execute('node2', script), new RegExp(TRIAL_PASSED));
}

/** The executor reads the journal of a failed unit, and saves the processes of an agent that hangs. */
async function recoverServices(guests: Guests): Promise<void> {
  await guests.execute('node1', 'kill -KILL $(pgrep -x nginx)');
  await waitForSite(guests, 'node1');
  await guests.execute('node1', 'touch /etc/hang');
  await waitForAnswer('the timeout has a report', () =>
    guests.execute('node1', 'grep -q sleep /var/log/pacemaker/timeout-*-domain-*'),
  );
  await guests.execute('node1', 'rm /etc/hang && crm_resource --cleanup && crm_resource --wait');
  await waitForSite(guests, 'node1');
}

async function checkHealth(guests: Guests): Promise<void> {
  await guests.execute('node2', `chcon -t bin_t ${FOLDER}/scripts/service-control`);
  const output = await guests.execute('node1', 'crm cluster health 2>&1 || true');
  assert.deepEqual(output.match(/node\d: wrong SELinux.*?\)/g), [
    `node2: wrong SELinux labels in ${FOLDER} (scripts/service-control has bin_t)`,
  ]);
  const repair = `${FOLDER}/scripts/selinux-module install && stat -c %C ${FOLDER}/scripts/service-control`;
  assert.match(await guests.execute('node2', repair), /_exec_t:/);
}

async function openPage(guests: Guests): Promise<void> {
  await guests.execute('node2', 'systemctl start pacemaker-web');
  await waitForAnswer('the page accepts a login', () => guests.execute('node2', LOGIN));
}

async function remove(guests: Guests): Promise<void> {
  assert.match(await guests.execute('node1', 'semodule -l'), /pacemaker-ts/);
  await guests.execute('node1', 'dpkg -r pacemaker-ts');
  assert.doesNotMatch(await guests.execute('node1', 'semodule -l'), /pacemaker-ts/);
  await waitForSite(guests, 'node2');
}

const STEPS = [
  install,
  initTwoNodes,
  startSite,
  failOver,
  upgrade,
  recoverServices,
  tryDaemons,
  checkHealth,
  openPage,
  remove,
  expectNoDenials,
];

testInGuests(
  'with SELinux enforcing, a cluster is installed, fails over, is upgraded and is removed',
  2,
  async (_, guests) => {
    for (const step of STEPS) await step(guests);
  },
  ['setfiles', 'curl'],
  {
    ...SLOW_CLOCK,
    prepare,
    kernelOptions: 'security=selinux audit=1 audit_backlog_limit=8192 sysctl.kernel.printk_ratelimit=0',
  },
);
