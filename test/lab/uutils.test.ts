/** The scripts for hosts, with uutils in the place of GNU's coreutils, as on Ubuntu 26.04. `LAB_ROOT` must be Debian 13 or newer. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Cluster } from './cluster.ts';
import { downloadPackage } from './debian-packages.ts';
import { assertNoWarning } from './health.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { AGENTS, copyAgent, SLEEP, writeUnit } from './spare-services.ts';

const TITLE = 'the commands work on hosts with uutils';
const UUTILS = '/usr/lib/cargo/bin/coreutils';

/** `sync` also records its arguments. It flushes nothing without an option, because all hosts share the kernel of this machine. */
const REPLACE_COREUTILS = `for path in ${UUTILS}/*; do
  name=\${path##*/}
  [ ! -e "/usr/bin/$name" ] || ln -sfn "$path" "/usr/bin/$name"
done
rm /usr/bin/sync
printf '%s\\n' '#!/bin/sh' 'echo "$*" >>/var/lib/syncs' 'case $1 in -?) exec ${UUTILS}/sync "$@" ;; esac' >/usr/bin/sync
chmod +x /usr/bin/sync; install -m 666 /dev/null /var/lib/syncs`;

const runOnFirst = (hosts: Hosts, script: string) => hosts.execute('node1', `set -e; exec 2>&1; ${script}`);

async function createCluster(hosts: Hosts): Promise<void> {
  await hosts.allowSsh();
  await hosts.executeOnAll(`set -e; dpkg -x ${downloadPackage('rust-coreutils', hosts.sharedFolder)} /var/tmp/uutils
cp -a /var/tmp/uutils/usr/bin /var/tmp/uutils/usr/lib /usr; ${REPLACE_COREUTILS}`);
  assert.doesNotMatch(await hosts.execute('node2', 'timeout --version'), /GNU/);

  await hosts.executeOnAll(`set -e; dpkg -i ${buildPresentPackage(hosts)}; ${writeUnit('shop', SLEEP)}; ${copyAgent('Tape')}
systemctl daemon-reload; mkdir /etc/shop; echo 1 >/etc/shop/prices; install -m 666 /dev/null /var/lib/alerts
install /usr/lib/pacemaker-ts/alerts/alert_file.sh.sample /usr/local/bin/alert`);
  await runOnFirst(hosts, 'crm cluster init -y -N node1 -N node2; crm_attribute -n load-threshold -v 10000%');
  await runOnFirst(hosts, 'crm cluster init qdevice -y --qnetd-hostname node3');
  await new Cluster(hosts.selectFirst(2)).enableFencing();
  await runOnFirst(
    hosts,
    `crm configure alert file /usr/local/bin/alert to /var/lib/alerts; crm node standby node2
crm script run application id=shop unit=shop ip=10.77.0.180 same-files=/etc/shop
crm --wait configure primitive tape ocf:site:Tape op monitor interval=10s; crm --wait node online node2`,
  );
}

async function compareAndCopyFiles(hosts: Hosts): Promise<void> {
  await hosts.execute('node2', 'echo 2 >/etc/shop/prices; sleep 2');
  assert.match(await runOnFirst(hosts, 'crm cluster health'), /\/etc\/shop differs from .*, in prices/);

  await runOnFirst(hosts, 'chmod 640 /etc/shop/prices; crm cluster copy /etc/shop/prices');
  assert.equal(await hosts.execute('node2', 'cd /etc/shop; cat prices; stat -c %a prices'), '1\n640\n');
}

async function checkHangingAgent(hosts: Hosts): Promise<void> {
  await hosts.execute('node2', `sed -i '1a [ "$1" != meta-data ] || sleep 601 | cat' ${AGENTS}/Tape`);
  const output = await hosts.execute('node2', 'crm cluster health --local 2>&1 || true');
  await hosts.execute('node2', copyAgent('Tape'));

  assert.match(output, /no answer about \S+\/Tape within 20 s/);
  // The timer's first check can run at the same time, with a time limit of its own.
  await waitUntil('the agent has ended', () =>
    hosts.succeeds('node2', "! ps -eo args | grep -qx 'sleep 601'"),
  );
}

async function runProcedures(hosts: Hosts): Promise<void> {
  await runOnFirst(
    hosts,
    `cibsecret set tape fake hunter2; crm cluster backup /root/backup.json; crm cluster roll --watch 3s true
crm report -f '1 hour ago' /root/report`,
  );

  const files = await runOnFirst(hosts, 'tar -tf /root/report.tar*');
  for (const name of ['node1/cib.xml', 'node2/cib.xml', 'node2/journal.log'])
    assert.ok(files.includes(name), name);
  await waitUntil('an alert', () => hosts.succeeds('node1', 'test -s /var/lib/alerts'));
  assert.deepEqual(
    await hosts.executeOnAll("journalctl -q -g 'invalid format|unexpected argument' || true"),
    ['', '', ''],
  );
}

if (process.env.LAB_ROOT === undefined) test(TITLE, { skip: 'LAB_ROOT names no folder' });
else
  testOnHosts(TITLE, 3, async (hosts, context) => {
    await createCluster(hosts);
    await context.test('a sound cluster has no finding', () => assertNoWarning(hosts));
    await context.test('files are compared and copied', () => compareAndCopyFiles(hosts));
    await context.test('the check names an agent that hangs, and ends it', () => checkHangingAgent(hosts));
    await context.test('a secret, a backup, a roll and a report', () => runProcedures(hosts));

    const syncs = (await hosts.executeOnAll('cat /var/lib/syncs')).join('');
    assert.match(syncs, /^-d \/etc\/corosync$/m);
    assert.doesNotMatch(syncs.trim(), /^(?!-[df] )/m, 'no sync waits for all file systems');
  });
