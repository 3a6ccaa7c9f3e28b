import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { checkDrbdFencing } from './drbd.ts';

const MIRROR = {
  id: 'mirror',
  mayRunHere: true,
  agent: { standard: 'ocf', provider: 'linbit', type: 'drbd' },
  parameters: new Map([['drbd_resource', 'r0']]),
};

const POLICY = '--fencing=resource-and-stonith';
const [V8, V9] = ['0x08040b', '0x09020c'];

for (const [version, options, handler, expected] of [
  [V8, POLICY, 'crm-fence-peer.sh', /^\[\]$/],
  [V9, POLICY, 'crm-fence-peer.9.sh', /^\[\]$/],
  [V9, POLICY, 'crm-fence-peer.sh --timeout 9', /handler of version 8\.4.*crm-fence-peer\.9\.sh/],
  [V9, `${POLICY} --quorum=majority`, 'crm-fence-peer.sh', /^\[\]$/],
  [V9, POLICY, '', /no fencing policy.*crm-fence-peer\.9\.sh/],
  [V8, '', '', /no fencing policy.*crm-fence-peer\.sh/],
] as const)
  test(`the module ${version} of DRBD with "${options}" and the handler "${handler}"`, () => {
    const path = handler && `/usr/lib/drbd/${handler}`;
    const drbdadm = `drbdadm() {
      case $* in
        --version) echo DRBD_KERNEL_VERSION_CODE=${version} ;;
        *dump) echo '${path && `fence-peer ${path};`}' ;;
        *fence-peer*) echo '${path}' ;;
        *) echo 'drbdsetup new-peer r0 1 ${options}' ;;
      esac
    }`;
    const check = checkDrbdFencing([MIRROR]);
    const output = execFileSync('sh', ['-c', `${drbdadm}\n${check.script}`], { encoding: 'utf8' });
    assert.match(JSON.stringify(check.read(output).map(([, result]) => result)), expected);
  });
