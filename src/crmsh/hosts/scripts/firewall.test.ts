import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { createTestFolder } from '../../../../test/support/hosts/test-folder.ts';
import { callScript, readScript } from './script-files.ts';

/** They print each change to the descriptor 3, and then fail. test/lab/company-hosts.test.ts has the real programs. */
const PROGRAMS = {
  getent: 'case $2 in node1) echo 192.0.2.1 STREAM node1 ;; *) exit 2 ;; esac',
  ip: 'case $5 in 192.0.2.1) echo 2: eth1 inet ;; 192.0.2.2) echo 3: eth2 inet ;; esac',
  'firewall-cmd': `case $1 in
    --state) [ "$ACTIVE" = firewalld ] ;;
    --get-default-zone) echo public ;;
    --get-zone-of-interface=eth1) echo internal ;;
    --get-*) echo no zone; exit 2 ;;
    *) echo "$*" >&3; exit 1 ;;
  esac`,
  ufw: `case $1:$ACTIVE in
    status:ufw) echo Status: active ;;
    status:*) echo Status: inactive ;;
    *) echo "$1 $2" >&3; exit 1 ;;
  esac`,
};

function listChanges(
  context: TestContext,
  { active, script }: Record<'active' | 'script', string>,
): readonly string[] {
  const folder = createTestFolder(context);
  for (const [name, text] of Object.entries(PROGRAMS))
    writeFileSync(`${folder}/${name}`, `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  const env = {
    PATH: `${folder}:/usr/bin:/bin`,
    ACTIVE: active,
    SSH_CONNECTION: '192.0.2.9 999 192.0.2.1 22',
  };
  return execFileSync('sh', ['-ec', `exec 3>&1\n${script}`], { env, encoding: 'utf8' }).match(/.+/g) ?? [];
}

const openForNode = (addresses: string): string =>
  `${readScript('open-firewall')}\nopen_firewall '${addresses}' high-availability`;

for (const [place, script, option] of [
  ['the addresses of a node', openForNode('192.0.2.1 192.0.2.2'), '--add-service=high-availability'],
  ['the name of a node', openForNode('node1 node2'), '--add-service=high-availability'],
  ['the connection of ssh', callScript('open-port', 5403), '--add-port=5403/tcp'],
])
  test(`firewalld gets a rule in the zone for ${place}, without a reload`, context => {
    assert.deepEqual(
      listChanges(context, { active: 'firewalld', script }),
      ['internal', 'public'].flatMap(zone => [
        `--zone=${zone} ${option}`,
        `--permanent --zone=${zone} ${option}`,
      ]),
    );
  });

test('ufw gets the ports of all links, and an inactive firewall no rule', context => {
  const script = `${openForNode('node1')} 6000/udp`;
  assert.deepEqual(listChanges(context, { active: 'ufw', script }), [
    'allow 5405:5412/udp',
    'allow 6000/udp',
  ]);
  assert.deepEqual(listChanges(context, { active: '', script }), []);
});
