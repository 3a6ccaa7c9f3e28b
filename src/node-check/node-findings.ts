/** The checks of a cluster node that concern no single service. */
import type { HostFinding } from '../core/cib/node-checks.ts';
import { listProcedures } from '../core/cib/procedure-records.ts';
import type { ClusterStatus } from '../core/status/cluster-status.ts';
import { listAgentSettings } from '../observation/agent-settings.ts';
import { type FactsOf, probeNumber } from '../observation/observe.ts';
import { selectProbes } from '../observation/probes.ts';
import { COROSYNC_PROBES, findCorosyncRefusal, findUnloadedValues } from './corosync-file.ts';
import {
  CHECK_FOLDERS,
  findDoubleQuorum,
  findSbdProblems,
  judgeStartAtBoot,
  MAX_DISK_PERCENT,
  SBD_PROBES,
} from './node.ts';
import { CHECK_DOMAINS } from './selinux.ts';

export const NODE_PROBES = {
  ...SBD_PROBES,
  ...COROSYNC_PROBES,
  ...selectProbes('agentSettings', 'votes'),
  usedPercent: probeNumber('set -- $(df --output=pcent /var/lib/pacemaker); echo "$2"'),
  folders: CHECK_FOLDERS,
  domains: CHECK_DOMAINS,
  brokenLinks: { script: 'corosync-cfgtool -s', read: readBrokenLinks },
};

type NodeFacts = FactsOf<typeof NODE_PROBES>;

interface BrokenLink {
  readonly nodeId: string;
  readonly link: string;
  readonly hasOtherLink: boolean;
}

function readBrokenLinks(output: string): readonly BrokenLink[] {
  const links = output.split(/^LINK ID /m).flatMap(section =>
    [...section.matchAll(/nodeid: *(\d+):\s*(\w+)/g)].map(([, nodeId = '', state]) => ({
      nodeId,
      link: /^\d+/.exec(section)?.[0] ?? '',
      state,
    })),
  );
  const reached = new Set(links.flatMap(({ nodeId, state }) => (state === 'connected' ? nodeId : [])));
  return links.flatMap(({ nodeId, link, state }) =>
    state === 'disconnected' ? { nodeId, link, hasOtherLink: reached.has(nodeId) } : [],
  );
}

/** `getName` leaves out a link by returning nothing. */
export const describeBrokenLinks = (
  links: readonly BrokenLink[],
  getName: (link: BrokenLink) => string | undefined,
): readonly string[] =>
  links.flatMap(broken => {
    const name = getName(broken);
    return name === undefined ? [] : `link ${broken.link} to ${name} was disconnected`;
  });

/**
 * Only a link to a member that another link reaches is a finding. All links to a lost host are down, also in the seconds for which it
 * still is a member, and the result would outlast its reboot.
 */
export const findMember = (
  { votes }: Pick<NodeFacts, 'votes'>,
  status: ClusterStatus | undefined,
  { nodeId, hasOtherLink }: BrokenLink,
): string | undefined =>
  hasOtherLink && votes?.members.has(Number(nodeId))
    ? status?.nodes.find(node => node.id === nodeId && node.online)?.name
    : undefined;

/** Without a status, the cluster does not run on the host of the shell. */
export function judgeNode(facts: NodeFacts, status: ClusterStatus | undefined): readonly HostFinding[] {
  const withLevel = (level: HostFinding['level'], texts: readonly string[]) =>
    texts.map(text => ({ level, text }));
  // A procedure of the set-up changes the files first, and reloads or restarts afterwards.
  const isChanging =
    status !== undefined &&
    listProcedures(status.cib, status.now).some(({ kind, state }) => kind === 'other' && state === 'running');
  const ofSetup = [
    ...findUnloadedValues(facts),
    ...describeBrokenLinks(facts.brokenLinks, link => findMember(facts, status, link)),
    ...findSbdProblems(facts),
    ...findDoubleQuorum(facts.configuration, facts.votes?.quorum),
  ];
  const isFull = facts.usedPercent > MAX_DISK_PERCENT;
  return [
    ...withLevel('error', findCorosyncRefusal(facts)),
    ...withLevel(
      'error',
      isFull ? [`the file system of /var/lib/pacemaker is ${facts.usedPercent} % full`] : [],
    ),
    ...withLevel('warning', [...(isChanging ? [] : ofSetup), ...facts.domains]),
    ...withLevel('advice', [
      ...judgeStartAtBoot(facts.units.enabledUnits, status).flatMap(({ level, text }) =>
        level === 'warn' ? text : [],
      ),
      ...listAgentSettings(facts.agentSettings),
      ...facts.folders,
    ]),
  ];
}
