/** A cluster of the release before is upgraded in the middle of attempts and with a brake, and goes back. */
import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster } from './cluster.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, sharePackage, testOnHosts } from './lab-test.ts';
import { buildReleasedPackage, PREVIOUS } from './releases.ts';
import { upgradeHost } from './upgrade-host.ts';

const SLOW_MS = 480_000;
const REFUSING = '[Service]\nExecStartPre=test ! -e /etc/refuse\nExecStart=sleep infinity\n';

const FILES = {
  '/etc/systemd/system/steady.service': '[Service]\nExecStart=sleep infinity\n',
  '/etc/systemd/system/shop.service': REFUSING,
  '/etc/systemd/system/wiki.service': `${REFUSING}Restart=always\nRestartSec=5\n`,
  '/usr/lib/ocf/resource.d/heartbeat/Broken':
    '#!/bin/sh\ncase $1 in meta-data) exec "$(dirname "$0")/Dummy" meta-data ;; monitor) exit 7 ;; esac\nexit 1\n',
};

const CONFIGURATION = `rsc_defaults self-heal=true resource-stickiness=1
primitive steady systemd:steady op monitor interval=10s timeout=100s
location steady-home steady 100: node1
primitive address IPaddr2 ip=10.77.0.180 op monitor interval=10s timeout=100s
primitive shop systemd:shop meta self-heal=true op monitor interval=10s timeout=100s
group site address shop
primitive wiki systemd:wiki op monitor interval=10s timeout=100s
location spared { site wiki power } -inf: node3
primitive broken ocf:heartbeat:Broken
location broken-home broken rule -inf: #uname ne node3`;

const BRAKE = /broken does not start on node3/;
const ATTEMPTS = /site is tried again/;
const NO_ATTEMPTS = /wiki is not tried again, because wiki may hold data/;

const awaitStatus = (hosts: Hosts, pattern: RegExp): Promise<void> =>
  waitUntil(
    `the status has ${pattern}`,
    async () => pattern.test(await hosts.execute('node1', 'crm_mon -1 || true')) || wait(2000, false),
    SLOW_MS,
  );

testOnHosts(
  'attempts and a brake outlast an upgrade from the release before, and the way back',
  3,
  async hosts => {
    const oldPackage = sharePackage(hosts, buildReleasedPackage(PREVIOUS));
    const newPackage = buildPresentPackage(hosts);
    const cluster = new Cluster(hosts);
    await cluster.start(oldPackage);
    await cluster.enableFencing();
    for (const [path, text] of Object.entries(FILES)) await hosts.writeFile(path, text);
    await hosts.executeOnAll(
      'chmod +x /usr/lib/ocf/resource.d/heartbeat/Broken; touch /etc/refuse; systemctl daemon-reload',
    );
    await hosts.execute('node1', `/usr/bin/crm -F configure load update - <<'END'\n${CONFIGURATION}\nEND`);
    for (const pattern of [BRAKE, ATTEMPTS, NO_ATTEMPTS]) await awaitStatus(hosts, pattern);
    await cluster.waitUntilOnline();
    const readSteadyRun = () => hosts.execute('node1', 'systemctl show -P InvocationID steady');
    const steadyRun = await readSteadyRun();
    assert.match(steadyRun, /\w{32}/);
    const install = async (packageFile: string): Promise<string> => {
      let output = '';
      for (const host of hosts.names) {
        output = await upgradeHost(hosts, host, packageFile);
        await cluster.waitUntilOnline();
        await awaitStatus(hosts, BRAKE);
      }
      return output;
    };

    assert.doesNotMatch(await install(newPackage), /no self-heal of their own/);
    for (const pattern of [ATTEMPTS, NO_ATTEMPTS]) await awaitStatus(hosts, pattern);

    await install(oldPackage);
    await hosts.executeOnAll('rm /etc/refuse');
    await awaitStatus(hosts, /shop\s.*Started/);
    assert.equal(await readSteadyRun(), steadyRun);
    assert.deepEqual(hosts.readFencedHosts(), ['node3', 'node3']);
  },
);
