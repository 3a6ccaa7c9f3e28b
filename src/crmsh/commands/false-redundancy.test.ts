/** The scripts run here, with programs that print fixed texts. `test/lab` has a real Corosync. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { needsLinux } from '../../../test/support/hosts/needs-linux.ts';
import { createTestFolder } from '../../../test/support/hosts/test-folder.ts';
import { createTestSession } from '../../../test/support/hosts/test-session.ts';
import { parseDocument } from '../../core/corosync/document.ts';
import { findFalseRedundancy } from './false-redundancy.ts';

interface Situation {
  readonly nodes?: number;
  /** The interface of each link. */
  readonly links?: readonly string[];
  /** The interface of the route to the quorum device. */
  readonly device?: string;
  /** A line of `multipathd show maps`. The disk of `sbd` is a partition on dm-1. */
  readonly map?: string;
}

function formatCorosync({ nodes = 2, links = ['eth0'], device }: Situation): string {
  const formatNode = (id: number): string =>
    `node {\nnodeid: ${id}\nname: node${id}\n${links.map((_, link) => `ring${link}_addr: 10.0.${link}.${id}\n`).join('')}}\n`;
  const list = Array.from({ length: nodes }, (_, i) => formatNode(i + 1)).join('');
  return `nodelist {\n${list}}\n${device ? 'quorum {\ndevice {\nnet {\nhost: witness\n}\n}\n}\n' : ''}`;
}

function listPrograms({ links = ['eth0'], device, map }: Situation): Record<string, string> {
  const addresses = links.map((name, link) => `2: ${name}    inet 10.0.${link}.1/24 scope global ${name}`);
  const states = links.map((_, link) => `LINK ID ${link} udp\n\taddr\t= 10.0.${link}.1\n\tstatus:`);
  return {
    ip: `[ $2 = addr ] && echo '${addresses.join('\n')}' || echo "$4 via 10.0.0.254 dev ${device} src 10.0.0.1"`,
    'corosync-cfgtool': `echo 'Local node ID 1, transport knet\n${states.join('\n')}'`,
    'corosync-cmapctl': device ? 'echo "quorum.device.net.host (str) = witness"' : 'exit 1',
    getent: 'echo 10.9.0.1 STREAM witness',
    lsblk: "printf '%s\\n' dm-2 dm-1 sda sdb",
    multipathd: `[ $2 = maps ] && echo 'map ${map}' || printf 'defaults {\\n\\tpolling_interval 4\\n\\tmax_polling_interval 16\\n}\\n'`,
    sbd: 'echo "Timeout (watchdog) : 15"',
  };
}

async function examine(context: TestContext, situation: Situation) {
  const folder = createTestFolder(context);
  for (const [name, script] of Object.entries(listPrograms(situation)))
    writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });

  let commands = 0;
  const { session } = createTestSession(async ({ script }) => {
    commands += 1;
    const env = { PATH: `${folder}:${process.env.PATH}` };
    const { status, stdout, stderr } = spawnSync('sh', ['-c', script], { env, encoding: 'utf8' });
    return { status, output: stdout, errors: stderr };
  });
  const remarks = await findFalseRedundancy(session, {
    host: { name: 'node1' },
    corosync: parseDocument(formatCorosync(situation)).document,
    disks: situation.map === undefined ? [] : ['/dev/mapper/fence-part1'],
  });
  return { text: remarks.map(({ level, text }) => `${level} ${text}`).join('\n'), commands };
}

const NONE = /^$/;

for (const [title, situation, expected] of [
  [
    'two links on one interface',
    { links: ['eth0', 'eth1', 'eth0'] },
    /^warn node1: the links 0 and 2 .* eth0,.*$/,
  ],
  ['two links on two interfaces', { links: ['eth0', 'eth1'] }, NONE],
  ['two routed links', { links: ['lo', 'lo'] }, NONE],
  [
    'its only link beside the quorum device',
    { device: 'eth0' },
    /^info node1: .* share the interface eth0,.*$/,
  ],
  ['the quorum device on another interface', { device: 'eth1' }, NONE],
  ['one of two links beside the quorum device', { links: ['eth0', 'eth1'], device: 'eth0' }, NONE],
  ['the quorum device beside the link of four nodes', { nodes: 4, device: 'eth0' }, NONE],
  [
    'an endless queue',
    { map: 'dm-1 on; 1 queue_if_no_path' },
    /^warn .*fence-part1 hang without a limit.* 15 s/,
  ],
  ['a queue by the features alone', { map: 'dm-1 -; 1 queue_if_no_path' }, /hang without a limit/],
  ['a queue of 12 tests', { map: 'dm-1 12 chk; 1 queue_if_no_path' }, /hang for 48 s/],
  ['a queue within the time of the watchdog', { map: 'dm-1 3 chk; 1 queue_if_no_path' }, NONE],
  ['no_path_retry fail', { map: 'dm-1 off; 0' }, NONE],
  ['the defaults of multipath', { map: 'dm-1 -; 0' }, NONE],
  ['a queue for another disk', { map: 'dm-11 on; 1 queue_if_no_path' }, NONE],
] as const)
  test(`the health of a host with ${title}`, { skip: needsLinux }, async context => {
    assert.match((await examine(context, situation)).text, expected);
  });

test('a host with one link, and without a device or a disk, gets no command', async context => {
  assert.deepEqual(await examine(context, {}), { text: '', commands: 0 });
});
