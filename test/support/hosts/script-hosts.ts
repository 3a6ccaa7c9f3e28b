/** Two hosts on which the real scripts of the node check run, and some services and files for them. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { COROSYNC_CONF } from '../../../src/planning/procedures/setup/operations.ts';
import { hostTime } from '../../../src/system/clock.ts';
import { startOnPaper } from '../clusters/paper-cluster.ts';
import { answerProbes, NEW_HOST } from './probe-outputs.ts';
import { SimulatedHosts } from './simulated-hosts.ts';
import { createTestFolder } from './test-folder.ts';
import { createTestSession } from './test-session.ts';
import { formatUnitReply } from './unit-replies.ts';

/** The services run on node1. */
export const start = (text: string) =>
  startOnPaper(
    `node 1: node1\nnode 2: node2\nproperty stonith-enabled=false cluster-infrastructure=corosync\n${text}\nlocation home /.*/ 1: node1`,
    hostTime().now,
  );

const PROGRAMS = `timeout() { shift; "$@"; }; env() { shift 2; "$@"; }; ssh() { :; }; getent() { echo mysql:x:105:110; }
systemctl() { :; }
ip() {
  case $2 in
    link) echo "2: eth0@if7: <\${flags:-BROADCAST,UP,LOWER_UP}> mtu 1500"; echo '3: eth1: <NO-CARRIER,BROADCAST,UP> mtu 1500' ;;
    addr) echo '2: eth0    inet 10.0.0.1/24 scope global'; echo '2: eth0    inet6 fd00::1/64 scope global' ;;
    route) echo 'default via 10.0.0.254 dev eth0'; echo '10.5.0.9 dev eth0 scope link' ;;
  esac
}`;

/** Only those about units get an answer. mysql is an alias. */
function answerQuestions(input, state) {
  const answers = input.match(/^ask_\w+(?: '|;).*/gm).map(line => {
    const name = /unit\/(\w+)/
      .exec(line)?.[1]
      .replace(/_(..)/g, (_, code) => Buffer.from(code, 'hex').toString());
    return name ? formatUnitReply(`Id=${name.replace(/mysqld?/, 'mariadb')}\nLoadState=${state}`) : '';
  });
  return answers.map(answer => `${answer}\n-- crm: answer --\n`).join('');
}

/** The real scripts run in a folder with these files, where `->` makes a link. `shell` changes the programs, and `states` the units of both nodes. */
export function createHosts(context, { shell = '', states = ['loaded', 'loaded'], ...files }) {
  const root = createTestFolder(context);
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(root + path), { recursive: true });
    if (text.startsWith('->')) symlinkSync(text.slice(2), root + path);
    else writeFileSync(root + path, text.replaceAll('/dev/', `${root}/dev/`));
  }
  const answer = (host, { script, input, operation: { kind, probes } }) => {
    if (kind === 'run-agent') return '';
    // The other parts of the check have their own tests.
    if (probes === undefined) return answerQuestions(input, states[host === 'node1' ? 0 : 1]);
    if (probes.every(name => name in NEW_HOST) && !probes.includes('names'))
      return answerProbes(probes, { ...NEW_HOST, units: 'enabled corosync\nenabled pacemaker' });
    const text = script.replace(/\/(?:etc|run|dev|proc|boot|lib)\/(?!null)/g, `${root}$&`);
    const { status, stdout, stderr } = spawnSync(
      'sh',
      ['-c', `host=${host} root=${root}\n${PROGRAMS}\n${shell}\n${text}`],
      { encoding: 'utf8' },
    );
    return { status, output: stdout.replaceAll(root, ''), errors: stderr };
  };
  const hosts = new SimulatedHosts('node1', answer);
  hosts.files.set(
    `node1:${COROSYNC_CONF}`,
    'nodelist {\nnode {\nname: node1\n}\nnode {\nname: node2\n}\n}\n',
  );
  return {
    ...createTestSession(hosts.runCommand, { clock: { sleep: async () => {} } }),
    commands: hosts.commands,
  };
}

export const enable = (unit, target = 'multi-user', folder = '/etc/systemd/system') => ({
  [`${folder}/${target}.target.wants/${unit}`]: '->unit',
});

/** A systemd that shows these units, each only for its name or a pattern. Semicolons separate the properties. */
export function withUnits(units: Readonly<Record<string, string>>) {
  const blocks = Object.entries(units).map(([id, properties]) => {
    const lines = [`Id=${id}`, ...properties.split('; '), ''].map(
      line => `'${line.replace('=/dev', `='"$root"'/dev`)}'`,
    );
    return `case $name in '${id}' | '*.${id.replace(/.*\./, '')}') printf '%s\\n' ${lines.join(' ')} ;; esac`;
  });
  return { shell: `systemctl() { for name; do\n${blocks.join('\n')}\ndone; }` };
}

export const SHOP = 'primitive shop systemd:shop';
export const ENABLED = enable('shop.service');
export const FILES = 'primitive files Filesystem device=/dev/sdb directory=/srv/data';
export const VIP = 'primitive vip IPaddr2 ip=10.0.0.100';
export const MACHINE =
  'primitive vm VirtualDomain config=/etc/vm.xml migration_transport=ssh meta allow-migrate=true';
export const autostart = name => ({
  '/etc/vm.xml': '<domain>\n <name>mail</name>',
  [`/etc/libvirt/qemu/autostart/${name}.xml`]: '',
});
export const NFS = 'primitive nfs nfsserver nfs_shared_infodir=/srv/state';
export const initScript = (mode, partOf = '') => ({
  '/etc/init.d/nfs': '',
  shell: `chmod ${mode} "$root/etc/init.d/nfs"; systemctl() { [ $3 = LoadState ] && echo loaded || echo ${partOf}; }`,
});
