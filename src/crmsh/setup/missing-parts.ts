/** The parts that a new cluster still needs, with the commands for it. */

import { lookUp } from '../../core/base/table.ts';
import type { Session } from '../session/session.ts';
import type { CandidateHost } from './candidates.ts';

/** Parameters of the fence agent for virtual machines, by the platform that `systemd-detect-virt` prints. */
const VIRTUAL_MACHINES: Readonly<Record<string, string>> = {
  kvm: 'fence_virsh ip=HYPERVISOR username=root identity_file=/root/.ssh/id_ed25519',
  vmware: 'fence_vmware_rest ip=VCENTER username=USER password=PASSWORD ssl=1',
  amazon: 'fence_aws region=REGION',
  google: 'fence_gce project=PROJECT zone=ZONE',
  microsoft: 'fence_azure_arm msi=true subscriptionId=ID resourceGroup=GROUP',
};

export function printMissingParts(
  session: Session,
  hosts: readonly CandidateHost[],
  { hasFencing, hasQuorumDevice }: { readonly hasFencing: boolean; readonly hasQuorumDevice: boolean },
): true {
  const names = hosts.map(({ name }) => name);
  const lines = ['', 'Still missing:'];
  if (!hasFencing) {
    lines.push(
      '',
      'Fencing: a device that switches off a node that does not answer. No service starts without it.',
      ...suggestFencing(hosts).map(command => `  ${command}`),
      '  "crm ra list stonith" lists all agents, "crm ra info stonith:AGENT" their parameters.',
      '  Without such a device: "crm cluster init sbd" uses watchdogs and shared disks.',
    );
  }
  if (names.length === 1) {
    lines.push('', 'More nodes. On each further host:', `  crm cluster join -c ${names[0]}`);
  }
  if (names.length === 2 && !hasQuorumDevice) {
    lines.push(
      '',
      'A third vote: with a small further host, the half that it can reach continues after a lost connection.',
      '  crm cluster init qdevice --qnetd-hostname HOST',
      '',
      'A preferred node: if both nodes lose their connection, the one with more important services survives.',
      '  crm configure property priority-fencing-delay=15',
      '  crm configure rsc_defaults priority=1',
    );
  }
  lines.push(
    '',
    'Services, for example an address that moves between the nodes:',
    '  crm script run virtual-ip id=first-ip ip=ADDRESS',
    '  "crm script list" lists all recipes.',
  );
  session.writeLine(lines.join('\n'));
  return true;
}

function suggestFencing(hosts: readonly CandidateHost[]): readonly string[] {
  const platform = hosts[0]?.facts.platform ?? '';
  const virtualMachine = lookUp(VIRTUAL_MACHINES, platform === 'qemu' ? 'kvm' : platform);
  if (virtualMachine !== undefined) {
    const map = hosts.map(({ name }) => `${name}:ITS_MACHINE`).join(';');
    return [
      `crm configure primitive fencing stonith:${virtualMachine} pcmk_host_map="${map}" op monitor interval=60s`,
    ];
  }
  if (platform === 'none') {
    return hosts.map(
      ({ name }) =>
        `crm configure primitive fence-${name} stonith:fence_ipmilan ip=ITS_CONTROLLER username=USER password=PASSWORD lanplus=1 pcmk_host_list=${name} op monitor interval=60s`,
    );
  }
  return ['crm configure primitive fencing stonith:AGENT …'];
}
