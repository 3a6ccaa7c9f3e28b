/** The work on hosts that needs root there. The web server does not get root, so the page shows the commands. */

import type { NodeSummary } from '../../core/health/overview.ts';

export interface HostCommand {
  readonly title: string;
  /** Where to run it, and what it does. */
  readonly explanation: string;
  readonly command: string;
}

type Node = Pick<NodeSummary, 'name' | 'kind' | 'state'>;

export const isDown = ({ state }: Node): boolean => state === 'offline' || state === 'lost';

function describeStart({ name, kind }: Node): HostCommand {
  const title = `Start ${name}`;
  return kind === 'remote'
    ? { title, explanation: `On ${name}.`, command: 'systemctl start pacemaker_remote' }
    : { title, explanation: 'On any node, while that host is on.', command: `crm cluster start ${name}` };
}

function describeStop({ name, kind }: Node): HostCommand {
  const title = `Stop ${name}`;
  const effect = 'Its services move away, and the host stays on.';
  return kind === 'remote'
    ? { title, explanation: `On ${name}. ${effect}`, command: 'systemctl stop pacemaker_remote' }
    : { title, explanation: `On any node. ${effect}`, command: `crm cluster stop ${name}` };
}

function describeReboot({ name, kind }: Node): HostCommand {
  const title = `Reboot ${name}`;
  return kind === 'remote'
    ? { title, explanation: `On ${name}, after you have drained it.`, command: 'systemctl reboot' }
    : {
        title,
        explanation: 'On another node. It drains the node, reboots its host, and waits until it is back.',
        command: `crm cluster roll --reboot --node ${name}`,
      };
}

/** A guest has none: the cluster starts and stops it as a resource. */
export function listNodeCommands(node: Node): readonly HostCommand[] {
  if (node.kind === 'guest') return [];
  return isDown(node) ? [describeStart(node)] : [describeReboot(node), describeStop(node)];
}

export function listClusterCommands(nodes: readonly Node[]): readonly HostCommand[] {
  const members = nodes.filter(({ kind }) => kind === 'cluster');
  const contact = members.find(node => !isDown(node)) ?? members[0];
  return [
    ...nodes.filter(isDown).flatMap(listNodeCommands),
    {
      title: 'Add a node',
      explanation:
        'On the new host, after you have installed pacemaker-ts and your services there. Then give it a fence device at once.',
      command: `crm cluster join -c ${contact?.name}`,
    },
    {
      title: 'Reboot all hosts',
      explanation:
        'On any node. It drains and reboots one host after the other. To patch each host first, append that command in quotes.',
      command: 'crm cluster roll --reboot',
    },
  ];
}
