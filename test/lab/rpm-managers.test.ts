/** The .rpm with the real dnf and zypper, on a Debian host whose Pacemaker comes from `stand-in-repository.ts`. */
import assert from 'node:assert/strict';
import { Cluster } from './cluster.ts';
import { waitUntil } from './hosts.ts';
import { buildPresentPackage, sharePackage, testOnHosts } from './lab-test.ts';
import { buildReleasedPackage, PREVIOUS } from './releases.ts';
import { ScriptedServices } from './scripted-services.ts';
import { buildStandInRepository, LEAVE_DEBIAN } from './stand-in-repository.ts';

const MANAGERS = {
  dnf: {
    prepare: (
      repository: string,
    ) => `mkdir -p /etc/yum.repos.d; echo releasever=9 >>/etc/dnf/dnf.conf; echo 9 >/etc/dnf/vars/releasever
      printf '[ha]\\nname=ha\\nbaseurl=file://${repository}\\ngpgcheck=0\\n' >/etc/yum.repos.d/ha.repo`,
    install: 'dnf -y install',
    remove: 'dnf -y --setopt=clean_requirements_on_remove=False remove',
    upgradeAll: 'dnf -y upgrade',
  },
  zypper: {
    prepare: (repository: string) => `rm /usr/bin/dnf; zypper -n addrepo --no-gpgcheck ${repository} ha`,
    install: 'zypper -n install --allow-unsigned-rpm',
    remove: 'zypper -n remove',
    upgradeAll: 'zypper -n update',
  },
};

const NEEDED = ['/usr/bin/rpmbuild', '/usr/bin/createrepo_c', '/usr/lib/pacemaker/pacemaker-controld'];
const NEIGHBOURS = 'booth corosync pacemaker-cluster-libs pcs resource-agents sbd';

for (const [name, { prepare, install, remove, upgradeAll }] of Object.entries(MANAGERS)) {
  testOnHosts(
    `${name} changes to the .rpm and back, upgrades it and removes it`,
    1,
    async hosts => {
      const run = (command: string) => hosts.execute('node1', command);
      const rpm = buildPresentPackage(hosts, 'rpm');
      const oldRpm = sharePackage(hosts, buildReleasedPackage(PREVIOUS, 'rpm'));
      await run(`${LEAVE_DEBIAN}\n${prepare(buildStandInRepository(hosts.sharedFolder))}`);
      await run(`${install} pacemaker ${NEIGHBOURS} && systemctl daemon-reload`);
      await run(`mkdir /var/tmp/new && rpm2archive -n - <${rpm} | tar -x -C /var/tmp/new`);
      const adopt = (words: string) => run(`/var/tmp/new/usr/bin/crm cluster adopt -y ${words}`);
      const listManager = () =>
        run("rpm -qa --qf '%{NAME} %{VERSION}\\n' | grep -E '^pacemaker(-ts|-cli)? ' | sort");
      await new Cluster(hosts).start();
      await run('crm_attribute -n stonith-enabled -v false && crm_attribute -n dc-deadtime -v 2s');
      const services = await ScriptedServices.install(hosts);
      await services.add('db', { host: 'node1' });
      await services.waitUntilActive('db');

      assert.match(await adopt(rpm), /installs pacemaker-ts; removes pacemaker, pacemaker-cli\n/);
      const withAliases = await listManager();
      assert.match(withAliases, /^pacemaker 3.0.2\npacemaker-cli 3.0.2\npacemaker-ts \S+\n$/);
      await run(`${install} pacemaker pacemaker-cli && ${upgradeAll}`);
      assert.equal(await listManager(), withAliases);
      await run(`rpm -q ${NEIGHBOURS} && systemctl is-enabled pacemaker && /usr/sbin/crm status`);
      await run(
        'ls /usr/share/pacemaker/alerts/*.sample && /usr/lib/ocf/resource.d/pacemaker/ping meta-data',
      );

      assert.match(await adopt('pacemaker'), /removes pacemaker-ts\n/);
      assert.equal(await listManager(), 'pacemaker 2.1.9\npacemaker-cli 2.1.9\n');
      await run(`rpm -q ${NEIGHBOURS} && systemctl is-enabled pacemaker && pidof pacemaker-controld`);

      await run(`${remove} booth`);
      await adopt(oldRpm);
      await run(`${install} ${rpm}`);
      assert.match(await run('systemctl show -P StatusText pacemaker'), /is ready/);
      await waitUntil('the executor is replaced', () =>
        hosts.succeeds('node1', 'journalctl -u pacemaker-execd | grep -q "took over"'),
      );
      await run(`${install} /usr/lib/pacemaker-ts/aliases/*.rpm`);
      assert.equal(await listManager(), withAliases);
      const listChanges = () => services.readOperations().filter(line => !line.includes(' monitor '));
      assert.deepEqual(listChanges(), ['db start node1']);

      await run(`${remove} pacemaker-ts`);
      assert.deepEqual(listChanges(), ['db start node1', 'db stop node1']);
      assert.equal(
        await run(
          'pidof pacemakerd pacemaker-execd; ls -d /usr/lib/pacemaker-ts /usr/sbin/crm 2>/dev/null || true',
        ),
        '',
      );
    },
    [...NEEDED, `/usr/bin/${name}`],
  );
}
