/** The examples of `docs/operating/other-tools.md`, with Debian's programs. Only the host installs them. */
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from './cluster.ts';
import { downloadWithDependencies } from './debian-packages.ts';
import type { Hosts } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { readPage } from './manual.ts';

const PACKAGES = ['centreon-plugins', 'zabbix-agent', 'pcp', 'sosreport', 'puppet-module-voxpupuli-corosync'];
const PAGE = readPage('operating/other-tools.md');

/** Otherwise Puppet asks the metadata services of clouds for facts. */
const NO_CLOUD_FACTS =
  'facts: { blocklist: ["EC2", "ec2_metadata", "ec2_userdata", "az_metadata", "gce", "cloud"] }\n';

const readExample = (title: string, language = 'sh'): string =>
  PAGE.split(`### ${title}\n`)[1].split(`\`\`\`${language}\n`)[1].split('```')[0];

/** The output and the errors, followed by the exit status. */
const run = (hosts: Hosts, script: string): Promise<string> =>
  hosts.execute('node1', `cd /root; (set -e; ${script}) 2>&1; echo "status $?"`);

const CHECKS: Readonly<Record<string, (hosts: Hosts) => Promise<void>>> = {
  'Centreon finds the cluster well': async hosts => {
    assert.match(await run(hosts, readExample('Centreon')), /^OK: .*status 0\n$/s);
  },
  'Zabbix reads the status and finds the process': async hosts => {
    assert.match(await run(hosts, readExample('Zabbix')), /\[t\|CLUSTER OK.*\[u\|1\]\nstatus 0\n$/s);
  },
  'Performance Co-Pilot has the nodes and the resources': async hosts => {
    const output = await run(hosts, readExample('Performance Co-Pilot'));
    assert.match(output, /"node2"\] value 1.*"web:node\d"\] value 1.*status 0\n$/s);
  },
  'sos collects the status, the configuration and a report': async hosts => {
    assert.match(await run(hosts, readExample('sos')), /status 0\n$/);
    const files = await run(hosts, 'cd /var/tmp/sosreport-*/sos_commands/pacemaker; grep -rlw web .');
    for (const name of [/crm_mon/, /crm_status/, /crm_configure_show/, /crm_report\/.*cib.xml/])
      assert.match(files, name);
  },
  'Puppet creates a resource with a constraint, and then changes nothing': async hosts => {
    await hosts.writeFile('/etc/facter/facter.conf', NO_CLOUD_FACTS);
    await hosts.writeFile('/root/site.pp', readExample('Puppet', 'puppet'));
    assert.doesNotMatch(await run(hosts, readExample('Puppet')), /Error|status [^0]/);
    const result = await run(hosts, 'crm_resource --wait; crm_resource --locate -r mail; crm configure show');
    for (const line of [/mail is running/, /colocation mail-with-web inf: mail web/])
      assert.match(result, line);
    assert.match(await run(hosts, 'puppet apply --detailed-exitcodes site.pp'), /status 0\n$/);
  },
  'the checks report a service that is down, and our commands name the error of nginx': async hosts => {
    await hosts.executeOnAll('echo "misspelt on;" >>/etc/nginx/nginx.conf');
    await run(hosts, 'crm --wait resource stop web; crm --wait resource start web');
    assert.match(await run(hosts, readExample('Centreon')), /^CRITICAL: .*'web'.*status 2\n$/s);
    assert.match(await run(hosts, readExample('Zabbix')), /\[t\|CLUSTER WARN/);
    assert.match(
      await run(hosts, 'PMCD_REQUEST_TIMEOUT=120 pminfo -f ha_cluster.pacemaker.resources.status.active'),
      /"web"\] value 0/,
    );
    for (const command of ['crm_resource --why -r web', 'crm cluster health', 'crm history story'])
      assert.match(await run(hosts, command), /not installed.*unknown directive "misspelt"/);
    assert.doesNotMatch(await run(hosts, 'crm_mon -1 -r -f; crm_mon --output-as=xml'), /misspelt/);
  },
};

testOnHosts(
  'monitoring and support tools',
  2,
  async (hosts, context) => {
    const files = downloadWithDependencies(PACKAGES, hosts.sharedFolder);
    await hosts.execute(
      'node1',
      `printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d; chmod +x /usr/sbin/policy-rc.d
     DEBIAN_FRONTEND=noninteractive dpkg -i ${files.join(' ')} && rm /usr/sbin/policy-rc.d`,
    );
    const cluster = new Cluster(hosts);
    await cluster.start(buildPresentPackage(hosts));
    await cluster.enableFencing();
    await hosts.executeOnAll('systemctl disable --now nginx');
    await hosts.execute(
      'node1',
      'crm configure primitive web ocf:heartbeat:nginx op monitor interval=30s timeout=60s && crm_resource --wait',
    );
    for (const [title, check] of Object.entries(CHECKS)) await context.test(title, () => check(hosts));
  },
  ['/usr/sbin/nginx'],
);

/** Debian has no package of these. The variable names a folder with both scripts. */
const SCRIPTS = ['check_mk_agent', 'check_crm'];
const SCRIPT_FOLDER = process.env.MONITORING_SCRIPTS ?? '$MONITORING_SCRIPTS';

testOnHosts(
  'the scripts of Checkmk and check_crm',
  1,
  async hosts => {
    const files = downloadWithDependencies(['libmonitoring-plugin-perl'], hosts.sharedFolder);
    for (const name of SCRIPTS) copyFileSync(join(SCRIPT_FOLDER, name), join(hosts.sharedFolder, name));
    await new Cluster(hosts).start(buildPresentPackage(hosts));
    await hosts.execute(
      'node1',
      `set -e; dpkg -i ${files.join(' ')}; cd ${hosts.sharedFolder}; install ${SCRIPTS.join(' ')} /usr/local/bin
      crm_attribute -n stonith-enabled -v false
      crm --wait configure primitive web ocf:heartbeat:Dummy op monitor interval=30s`,
    );
    assert.match(await run(hosts, readExample('Checkmk')), /^<<<heartbeat_crm.*web\s.*Started node1/s);
    assert.match(await run(hosts, readExample('check_crm')), /^check_crm OK.*status 0\n$/s);
    await hosts.execute('node1', 'crm configure location cli-prefer-web web inf: node1');
    assert.match(await run(hosts, readExample('check_crm')), /WARNING.*web blocking.*status 1\n$/s);
    await hosts.execute('node1', 'crm --wait resource stop web');
    assert.match(await run(hosts, readExample('check_crm')), /CRITICAL.*web [Ss]topped.*status 2\n$/s);
    await hosts.execute('node1', 'systemctl stop pacemaker');
    assert.doesNotMatch(await run(hosts, readExample('Checkmk')), /heartbeat_crm/);
  },
  SCRIPTS.map(name => join(SCRIPT_FOLDER, name)),
);
