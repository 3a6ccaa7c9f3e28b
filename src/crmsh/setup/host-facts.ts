/** The facts about a host that the set-up of a cluster needs. */
import type { HostCommand, HostResult } from '../../system/ssh/host-command.ts';
import { PRINT_TIME } from '../hosts/clock-offset.ts';

export interface InterfaceAddress {
  readonly device: string;
  readonly address: string;
  readonly prefixLength: number;
}

export interface HostFacts {
  /** The host name, which becomes the name of the node. */
  readonly name: string;
  /** Addresses of its network interfaces, without loopback and link-local ones. */
  readonly addresses: readonly InterfaceAddress[];
  /** The addresses of the ssh connection: of this host, and of the one that it was opened from. */
  readonly connection?: { readonly own: string; readonly client: string };
  /** Names of the installed programs, of those that a cluster needs. */
  readonly programs: readonly string[];
  /** Units that run, of those of the cluster. */
  readonly activeUnits: readonly string[];
  /** The version of the cluster manager. */
  readonly version: string;
  /** The kind of virtual machine or container; `none` for a physical host. */
  readonly platform: string;
  /** Whether the host has a management controller that can switch it off. */
  readonly hasIpmi: boolean;
  /** The text of corosync.conf; empty if there is none. */
  readonly configuration: string;
}

const SCRIPT = `echo "name $(uname -n)"
${PRINT_TIME}
echo "connection $SSH_CONNECTION"
ip -o addr show up scope global | grep -Ev ' (secondary|temporary|deprecated|tentative) ' | while read -r _ device _ address _; do
  echo "address $device $address"; done
for program in corosync corosync-qdevice pacemakerd systemctl; do command -v $program >/dev/null && echo "program $program"; done
for unit in corosync pacemaker; do systemctl --quiet is-active $unit 2>/dev/null && echo "active $unit"; done
echo "version $(pacemakerd --version 2>/dev/null | head -n 1)"
echo "platform $(systemd-detect-virt 2>/dev/null)"
[ ! -e /dev/ipmi0 ] || echo ipmi
${PRINT_TIME}
echo configuration
cat /etc/corosync/corosync.conf 2>/dev/null || :`;

export const FACTS_COMMAND: HostCommand = { script: SCRIPT, timeoutSeconds: 30 };

export function parseFacts({ output }: HostResult): HostFacts {
  const end = output.indexOf('\nconfiguration\n');
  const lines = output.slice(0, end).split('\n');
  const listValues = (key: string) =>
    lines.flatMap(line => (line.startsWith(`${key} `) ? [line.slice(key.length + 1).trim()] : []));
  const [client = '', , own = ''] = (listValues('connection')[0] ?? '').split(' ');
  return {
    name: listValues('name')[0] ?? '',
    addresses: listValues('address').map(text => {
      const [, device = '', address = '', length] = /^(\S+) (.+)\/(\d+)$/.exec(text) ?? [];
      return { device, address, prefixLength: Number(length) };
    }),
    ...(own === '' ? {} : { connection: { own, client } }),
    programs: listValues('program'),
    activeUnits: listValues('active'),
    version: listValues('version')[0] ?? '',
    platform: listValues('platform')[0] ?? '',
    hasIpmi: lines.includes('ipmi'),
    configuration: output.slice(end + '\nconfiguration\n'.length),
  };
}
