/** Runs the commands of `docs/start/coming-from-pacemaker.md` on three hosts that run Debian's Pacemaker and sbd. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertRefusal, NO_EXECUTABLE_MEMORY } from './adopt-trial.ts';
import { Cluster, formatCorosyncConfiguration } from './cluster.ts';
import { downloadPackage } from './debian-packages.ts';
import { findObstacle, Hosts } from './hosts.ts';
import { findMissingFile } from './hosts-root.ts';
import { buildPresentPackage } from './lab-test.ts';
import { createWebService, startWebClient } from './web-service.ts';

const skip = findObstacle() ?? findMissingFile(['/usr/sbin/pacemakerd', '/usr/sbin/sbd']) ?? false;

/** Lost after a boot. */
const MARKER = '/run/not-reset';
/** The hosts have no watchdog: sbd resets them itself. */
const SBD_SETTINGS =
  'SBD_PACEMAKER=yes\nSBD_WATCHDOG_DEV=/dev/null\nSBD_WATCHDOG_TIMEOUT=15\nSBD_SYNC_RESOURCE_STARTUP=yes\n';

test('Pacemaker is replaced while a web server is in use, and comes back', {
  skip,
  timeout: 900_000,
}, async context => {
  const hosts = await Hosts.start(3);
  const cluster = new Cluster(hosts);
  const folder = hosts.sharedFolder;
  const adopt = async (program: string, packages: string): Promise<void> => {
    const start = Date.now();
    await hosts.execute('node1', `cd ${folder} && ${program} cluster adopt -y ${packages}`);
    context.diagnostic(`${((Date.now() - start) / 1000).toFixed(1)} s: crm cluster adopt ${packages}`);
  };
  const readControllers = () =>
    hosts.executeOnAll('pidof pacemaker-controld >/dev/null && echo Pacemaker || true');
  try {
    for (const name of ['pacemaker', 'pacemaker-cli-utils']) downloadPackage(name, folder);
    buildPresentPackage(hosts);
    await hosts.allowSsh();
    await hosts.writeFile('/etc/default/sbd', SBD_SETTINGS);
    await hosts.executeOnAll(`systemctl enable sbd && touch ${MARKER}`);
    await cluster.start(undefined, {
      configuration: formatCorosyncConfiguration(hosts.names).replace(/^ +name: .*\n/gm, ''),
    });
    await hosts.execute('node1', 'crm_ticket --ticket site --grant --force');
    await cluster.enableFencing();
    await createWebService(cluster);
    const stopClient = await startWebClient(cluster);
    await hosts.execute('node1', `dpkg-deb --extract ${folder}/pacemaker-ts_*.deb /var/tmp/pacemaker-ts`);
    context.diagnostic(await assertRefusal(hosts, NO_EXECUTABLE_MEMORY));
    await adopt('/var/tmp/pacemaker-ts/usr/bin/crm', './pacemaker-ts_*.deb');
    assert.deepEqual(await readControllers(), ['', '', '']);
    assert.equal(await hosts.execute('node2', 'crm_attribute -q -G -n have-watchdog'), 'true\n');
    await adopt('crm', './pacemaker_*.deb ./pacemaker-cli-utils_*.deb');
    assert.deepEqual(await readControllers(), Array(3).fill('Pacemaker\n'));
    const { requests, failures } = await stopClient();
    context.diagnostic(`${requests} requests, ${failures} failed`);
    assert.equal(failures, 0);
    assert.deepEqual(hosts.readFencedHosts(), []);
    assert.match(await hosts.execute('node2', 'crm_ticket --ticket site --get-attr granted'), /true/);
    await hosts.executeOnAll(`test -e ${MARKER} && systemctl is-active sbd`);
  } catch (error) {
    context.diagnostic(hosts.saveLogs());
    throw error;
  } finally {
    await hosts.stop();
  }
});
