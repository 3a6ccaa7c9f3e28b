/** Runs the commands of the manual for the signed repository, a new key for Corosync, and the removal. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import manifest from '../../package.json' with { type: 'json' };
import { createSigningKey } from '../support/hosts/signing-key.ts';
import { Cluster } from './cluster.ts';
import { buildPackage, type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { readPage } from './manual.ts';
import { ScriptedServices } from './scripted-services.ts';
import { buildStandInRepository, LEAVE_DEBIAN } from './stand-in-repository.ts';

const ADDRESS = 'http://node1:8000';
const NEXT_VERSION = `${manifest.version}.1`;

const PAGES = ['start/installation.md', 'operating/security.md#replace-corosyncs-key'];

/** The `sh` block of these pages that has these words. */
function findBlock(words: string): string {
  const blocks = PAGES.map(readPage)
    .join('\n')
    .match(/(?<=^```sh\n).*?(?=^```)/gms);
  const block = blocks?.find(text => text.includes(words));
  assert.ok(block !== undefined, words);
  return `set -e; exec >&2\n${block.replace('https://packages.example.org', ADDRESS)}`;
}

/** Replaces the repository that node1 serves. */
function publish({ sharedFolder }: Hosts, secretKey: string, files: readonly string[]): void {
  const [packages, served] = [
    mkdtempSync(join(sharedFolder, 'packages-')),
    join(sharedFolder, 'pacemaker-ts'),
  ];
  for (const file of files) copyFileSync(file, join(packages, basename(file)));
  rmSync(served, { recursive: true, force: true });
  execFileSync(join(import.meta.dirname, '../../packaging/build-repository'), [packages, served], {
    env: { ...process.env, REPOSITORY_KEY: secretKey },
  });
}

/** The hosts have no other package archive, and no proxy. */
async function startWebServer(hosts: Hosts): Promise<void> {
  await hosts.executeOnAll(`rm -f /etc/apt/sources.list /etc/apt/sources.list.d/*
    echo 'Acquire::http::Proxy::node1 "DIRECT";' >/etc/apt/apt.conf.d/99lab`);
  await hosts.execute('node1', `systemd-run busybox httpd -f -p 8000 -h ${hosts.sharedFolder}`);
}

async function replaceKey(hosts: Hosts): Promise<void> {
  const readKeys = () => hosts.executeOnAll('cd /etc/corosync && stat -c %a authkey && sha256sum authkey');
  const readRing = () => hosts.execute('node1', 'corosync-quorumtool | grep "Ring ID"');
  const [[oldKey], ring] = [await readKeys(), await readRing()];
  await hosts.execute('node1', findBlock('corosync-keygen'));
  const [key = '', ...others] = await readKeys();
  assert.notEqual(key, oldKey);
  assert.match(key, /^[46]00\n/);
  assert.deepEqual(others, [key, key]);
  assert.equal(await readRing(), ring);
  // This Corosync has never had the old key.
  await hosts.execute('node3', 'systemctl stop pacemaker corosync && systemctl start corosync pacemaker');
  await new Cluster(hosts).waitUntilOnline();
}

async function remove(hosts: Hosts): Promise<void> {
  await hosts.execute('node1', findBlock('cluster stop'));
  await hosts.executeOnAll(findBlock('apt-get purge'));
  await hosts.executeOnAll('test -s /var/lib/pacemaker/cib/cib.xml');
  await hosts.executeOnAll(findBlock('rm -rf'));
  const remains = await hosts.executeOnAll(`pidof corosync pacemakerd pacemaker-execd pacemaker-web
    find /usr/lib/pacemaker-ts /var/lib/pacemaker* /etc/apt/*/*pacemaker-ts* /etc/corosync/authkey* \\
      /etc/systemd/system/*.wants/pacemaker* ! -type d 2>/dev/null || true`);
  assert.deepEqual(remains, ['', '', '']);
}

/** node2 gets dnf, and node3 zypper. */
async function installRpm(
  hosts: Hosts,
  { secretKey, wrongPublicKey }: Readonly<Record<'secretKey' | 'wrongPublicKey', string>>,
): Promise<void> {
  const rpm = buildPresentPackage(hosts, 'rpm');
  const standIns = buildStandInRepository(hosts.sharedFolder);
  await hosts.execute(
    'node2',
    `${LEAVE_DEBIAN}; mkdir -p /etc/yum.repos.d; echo 9 >/etc/dnf/vars/releasever
    printf '[ha]\\nbaseurl=file://${standIns}\\ngpgcheck=0\\n' >/etc/yum.repos.d/ha.repo`,
  );
  await hosts.execute(
    'node3',
    `${LEAVE_DEBIAN}; zypper -n addrepo --no-gpgcheck ${standIns} ha; zypper -n install corosync`,
  );
  const withDnf = () => hosts.execute('node2', `rm -rf /var/cache/dnf; ${findBlock('dnf install')}`);
  const withZypper = () =>
    hosts.execute('node3', `zypper removerepo pacemaker-ts; rm -rf /var/cache/zypp; ${findBlock('zypper')}`);

  publish(hosts, secretKey, [rpm]);
  writeFileSync(join(hosts.sharedFolder, 'pacemaker-ts/key.asc'), wrongPublicKey);
  await assert.rejects(withDnf(), /GPG signature verification error/);
  await assert.rejects(withZypper(), /Signature verification failed|signed with an unknown key/);

  publish(hosts, secretKey, [rpm]);
  await Promise.all([withDnf(), withZypper()]);
  for (const host of ['node2', 'node3'])
    assert.match(
      await hosts.execute(host, 'crm_mon --version && rpm -qi pacemaker-ts'),
      /Signature *: RSA\/SHA256/,
    );
  const unsigned = `dnf reinstall -y --setopt=localpkg_gpgcheck=1 ${rpm} >&2`;
  await assert.rejects(hosts.execute('node2', unsigned), /is not signed/);
}

testOnHosts(
  'hosts install and upgrade from a signed repository, change the key of Corosync, and remove the product',
  3,
  async (hosts, context) => {
    const [{ secretKey }, stranger] = [await createSigningKey(), await createSigningKey()];
    await startWebServer(hosts);
    publish(hosts, secretKey, [buildPresentPackage(hosts)]);
    await hosts.executeOnAll(findBlock('apt-get install'));
    await hosts.allowSsh();
    await hosts.execute('node1', 'crm cluster init -y -N node1 -N node2 -N node3');
    await new Cluster(hosts).enableFencing();
    const services = await ScriptedServices.install(hosts);
    await services.add('db', { host: 'node2' });
    await services.waitUntilActive('db');
    const listChanges = () => services.readOperations().filter(line => !line.includes(' monitor '));

    await context.test('apt upgrades only from a repository with the right key', async () => {
      const next = buildPackage(hosts.sharedFolder, NEXT_VERSION);
      const upgrade = async () => {
        const output = await hosts.execute('node2', 'apt-get update 2>&1; apt-get install -y pacemaker-ts');
        return { output, version: await hosts.execute('node2', 'dpkg-query -W pacemaker-ts | cut -f 2') };
      };
      publish(hosts, stranger.secretKey, [next]);
      const refused = await upgrade();
      assert.match(refused.output, /NO_PUBKEY/);
      assert.equal(refused.version, `${manifest.version}\n`);
      publish(hosts, secretKey, [next]);
      assert.equal((await upgrade()).version, `${NEXT_VERSION}\n`);
      await waitUntil('the executor is replaced', () =>
        hosts.succeeds('node2', 'journalctl -u pacemaker-execd | grep -q "took over"'),
      );
    });
    await context.test('Corosync changes its key, and no node leaves', () => replaceKey(hosts));
    assert.deepEqual(listChanges(), ['db start node2']);
    await context.test('the removal leaves no process and no data', () => remove(hosts));
    assert.deepEqual(listChanges(), ['db start node2', 'db stop node2']);
    assert.deepEqual(hosts.readFencedHosts(), []);
    await context.test('dnf and zypper verify the signatures', () =>
      installRpm(hosts, { secretKey, wrongPublicKey: stranger.publicKey }),
    );
  },
  ['apt-ftparchive', 'busybox', 'createrepo_c', 'curl', 'dnf', 'gpg-agent', 'rpmsign', 'zypper'].map(
    name => `/usr/bin/${name}`,
  ),
);
