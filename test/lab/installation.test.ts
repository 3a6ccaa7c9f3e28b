/** The packages with the distributions' own tools: dpkg and rpm on a host, lintian and rpmlint. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { Cluster } from './cluster.ts';
import { downloadPackage } from './debian-packages.ts';
import { buildPackage, findObstacle, Hosts, waitUntil } from './hosts.ts';
import { locateInRoot } from './hosts-root.ts';
import { listMissingFiles } from './package-contents.ts';
import { installKey } from './remote-daemons.ts';

const PACKAGING = join(import.meta.dirname, '../../packaging');
const need = (path: string) => ({ skip: existsSync(path) ? false : `${path} is not installed` });
const needRpm = {
  skip: need('/usr/bin/rpmbuild').skip || need(locateInRoot('/usr/bin/rpm')).skip,
};

describe('installation', { skip: findObstacle() ?? false, timeout: 1_800_000 }, () => {
  let hosts: Hosts;
  let deb: string;
  const run = command => hosts.execute('node1', command);
  const readEnabled = async () => (await run('systemctl is-enabled pacemaker 2>/dev/null || true')).trim();
  const readProcess = () => run('systemctl show -P MainPID pacemaker');

  const buildRpm = () => buildPackage(hosts.sharedFolder, '0.0.1', 'rpm');
  let rpm: string;
  const remotePackages: Record<string, string> = {};
  const buildRemote = (format: 'deb' | 'rpm') =>
    (remotePackages[format] ??= buildPackage(hosts.sharedFolder, '0.0.1', format, 'remote'));
  const download = (name: string) => downloadPackage(name, hosts.sharedFolder);

  before(async () => {
    hosts = await Hosts.start(1);
    deb = buildPackage(hosts.sharedFolder, '0.0.1');
  });
  after(() => hosts.stop());

  test(
    "the unit survives the replacement and the purge of Debian's package",
    need('/etc/init.d/pacemaker'),
    async () => {
      await run(`systemctl enable pacemaker; dpkg -i ${deb}`);
      assert.equal(await run('dpkg --verify pacemaker-ts'), '');
      assert.equal(await readEnabled(), 'enabled');
      await run('dpkg --purge pacemaker pacemaker-cli-utils');
      assert.equal(await readEnabled(), 'enabled');
    },
  );

  test('apt installs the aliases for the names of Pacemaker, and removes nothing', async () => {
    const planRemoval = 'apt-get -s install pacemaker-remote 2>&1; apt-get -s dist-upgrade';
    assert.doesNotMatch(await run(planRemoval), /^Remv pacemaker/m);
    await run('apt-get -y install pacemaker pacemaker-cli-utils');
    assert.match(await run('dpkg -s pacemaker'), /^Status: install ok installed$.*^Depends: pacemaker-ts$/ms);
    assert.doesNotMatch(await run(planRemoval), /^(Remv|Inst) pacemaker(-ts|-cli-utils)? /m);
    assert.equal(await run('dpkg --verify pacemaker-ts'), '');
  });

  test('/usr/sbin/crm is our shell whenever crmsh is absent', async () => {
    const readShell = () => run('readlink /usr/sbin/crm || cat /usr/sbin/crm');
    await run(`dpkg --purge --force-depends crmsh; dpkg -i ${deb}`);
    assert.match(await readShell(), /pacemaker-ts/);
    assert.match(await run('/usr/sbin/crm help'), /configure/);
    await run(`mkdir -p /tmp/crmsh/DEBIAN /tmp/crmsh/usr/sbin; echo other >/tmp/crmsh/usr/sbin/crm
      printf 'Package: crmsh\\nVersion: 1\\nArchitecture: all\\n' >/tmp/crmsh/DEBIAN/control
      dpkg-deb --build /tmp/crmsh && dpkg -i /tmp/crmsh.deb`);
    assert.equal(await readShell(), 'other\n');
    await run('dpkg --purge crmsh');
    assert.match(await readShell(), /pacemaker-ts/);
  });

  test('no .deb lacks a file', () => {
    assert.deepEqual(listMissingFiles(deb, 'cluster', 'deb'), []);
    assert.deepEqual(listMissingFiles(buildRemote('deb'), 'remote', 'deb'), []);
  });

  test('the package contains the licences of its libraries', async () => {
    const folder = '/usr/share/doc/pacemaker-ts';
    const licences = await run(
      `dpkg-deb --fsys-tarfile ${deb} | tar xO .${folder}/third-party-licenses | grep ^====`,
    );
    for (const name of ['node-linux', 'koffi', 'hono', 'react', '@fontsource-variable/inter'])
      assert.match(licences, new RegExp(`^==== ${name}`, 'm'));
  });

  test('an upgrade reloads pacemakerd unless policy-rc.d forbids it', async () => {
    await new Cluster(hosts).start(deb);
    const old = await readProcess();
    await run(
      `printf '#!/bin/sh\\necho "$@" >>/run/policy\\nexit 101\\n' >/usr/sbin/policy-rc.d; chmod +x /usr/sbin/policy-rc.d`,
    );
    await run(`dpkg -i ${deb}; sleep 2; rm /usr/sbin/policy-rc.d`);
    assert.match(await run('cat /run/policy'), /pacemaker.service reload/);
    assert.equal(await readProcess(), old);
    const readHealth = () => run('crm cluster health 2>&1 || true');
    assert.match(await readHealth(), /still runs the program from before the last upgrade/);
    await run(`dpkg -i ${deb}`);
    await waitUntil('a new pacemakerd runs', async () => !['0\n', old].includes(await readProcess()));
    assert.doesNotMatch(await readHealth(), /still runs the program/);
  });

  test(
    "crm cluster adopt finds Debian's packages behind the aliases",
    need('/etc/init.d/pacemaker'),
    async () => {
      await run(`cp ${download('pacemaker')} ${download('pacemaker-cli-utils')} /var/cache/apt/archives`);
      await run('crm_attribute -n stonith-enabled -v false && crm_attribute -n dc-deadtime -v 2s');
      assert.match(await run('crm cluster adopt -y pacemaker'), /removes pacemaker-ts\n/);
      await run('pidof pacemaker-controld && crm_mon -1');
      await run(`dpkg-deb --extract ${deb} /var/tmp/new && /var/tmp/new/usr/bin/crm cluster adopt -y ${deb}`);
      assert.match(await run('dpkg-query -W pacemaker pacemaker-cli-utils'), /\+ts\n.*\+ts\n/);
      assert.equal(await readEnabled(), 'enabled');
    },
  );

  test("a removal and an installation keep the administrator's choice, and a purge deletes it", async () => {
    for (const [command, state] of [
      ['disable', 'disabled'],
      ['enable', 'enabled'],
    ]) {
      await run(`systemctl ${command} pacemaker; dpkg --remove --force-depends pacemaker-ts`);
      assert.equal(await run('pidof pacemakerd pacemaker-execd || true'), '');
      assert.equal(await run("find /etc/apt /usr/sbin -lname '*pacemaker-ts*'"), '');
      await run(`dpkg -i ${deb}`);
      assert.equal(await readEnabled(), state);
    }
    await run('dpkg --purge --force-depends pacemaker-ts');
    assert.equal(await run('find /etc/systemd/system -name pacemaker.service'), '');
    await run(`dpkg -i ${deb}`);
    assert.equal(await readEnabled(), 'enabled');
  });

  test("the rpm runs a cluster, and uses SUSE's PAM files, which Debian has too", needRpm, async () => {
    rpm = buildRpm();
    await run(
      `dpkg --purge --force-depends pacemaker-ts; rm -rf /var/lib/pacemaker; rpm --install --nodeps ${rpm}`,
    );
    assert.equal(
      await run('cat /etc/pam.d/pacemaker-web'),
      'auth include common-auth\naccount include common-account\n',
    );
    assert.equal(await run('stat -c "%a %U" /var/lib/pacemaker/cib'), '750 hacluster\n');
    assert.match(await run('/usr/libexec/pacemaker/pacemaker-schedulerd metadata'), /<resource-agent/);
    await new Cluster(hosts).start();
    await run('rpm --erase --nodeps pacemaker-ts');
    assert.equal(
      await run('pidof pacemakerd pacemaker-execd; ls -d /usr/lib/pacemaker-ts 2>/dev/null || true'),
      '',
    );
  });

  /** Starts the daemon, installs the package again, and removes it. */
  async function exerciseRemote({ upgrade, remove }: { upgrade: string; remove: string }) {
    await installKey(hosts);
    await run('systemctl enable --now pacemaker_remote');
    const readDaemon = () => run('systemctl is-enabled pacemaker_remote && pidof pacemaker-remoted');
    const daemon = await readDaemon();
    await run(upgrade);
    assert.equal(await readDaemon(), daemon, 'an upgrade does not restart the daemon');
    assert.match(await run('readlink /usr/sbin/crm'), /pacemaker-ts/);
    await run(remove);
    const listRemains = `pidof pacemaker-remoted; ls -d /usr/lib/pacemaker-ts 2>/dev/null
      find /etc/apt /etc/systemd /usr/sbin -lname '*pacemaker-ts*' -o -lname '*pacemaker_remote*'`;
    assert.equal(await run(listRemains), '');
  }

  test(
    "the .deb for remote nodes replaces Debian's package, and has its aliases",
    need('/etc/init.d/pacemaker'),
    async () => {
      const remote = buildRemote('deb');
      // apt installs nothing while a package lacks a dependency, as booth-pacemaker would.
      await run(
        'dpkg --purge --force-depends pacemaker-ts pacemaker pacemaker-cli-utils crmsh booth-pacemaker',
      );
      await run(`dpkg -i --force-depends ${download('pacemaker-remote')} && apt-get -y install ${remote}`);
      await run('apt-get -y install pacemaker-remote pacemaker-cli-utils');
      assert.match(await run('dpkg-query -W pacemaker-remote pacemaker-cli-utils'), /\+ts\n.*\+ts\n/);
      assert.equal(await run('dpkg --verify pacemaker-ts-remote'), '');
      await exerciseRemote({
        upgrade: `dpkg -i ${remote}`,
        remove: 'dpkg --purge --force-depends pacemaker-ts-remote pacemaker-remote pacemaker-cli-utils',
      });
    },
  );

  test('the .rpm for remote nodes is installed, upgraded and removed', needRpm, async () => {
    const install = `rpm --upgrade --replacepkgs --nodeps ${buildRemote('rpm')}`;
    await run(install);
    await exerciseRemote({ upgrade: install, remove: 'rpm --erase --nodeps pacemaker-ts-remote' });
  });

  test('no .rpm lacks a file', need('/usr/bin/rpmbuild'), () => {
    assert.deepEqual(listMissingFiles(rpm ?? buildRpm(), 'cluster', 'rpm'), []);
    assert.deepEqual(listMissingFiles(buildRemote('rpm'), 'remote', 'rpm'), []);
  });

  test('rpmlint reports no error', need('/usr/bin/rpmlint'), () => {
    const words = ['--config', join(PACKAGING, 'rpmlint.toml'), rpm ?? buildRpm(), buildRemote('rpm')];
    assert.match(spawnSync('rpmlint', words, { encoding: 'utf8' }).stdout, / 0 errors/);
  });

  test('lintian reports no error', need('/usr/bin/lintian'), () => {
    const words = ['--fail-on', 'error', deb, buildRemote('deb')];
    const { status, stdout, stderr } = spawnSync('lintian', words, { encoding: 'utf8' });
    assert.equal(status, 0, stdout + stderr);
  });
});
