/** The checks of a cluster node that concern no single service. */
import type { HostFinding } from '../core/cib/node-checks.ts';
import { listProcedures } from '../core/cib/procedure-records.ts';
import type { ClusterStatus } from '../core/status/cluster-status.ts';
import { listAgentSettings } from '../observation/agent-settings.ts';
import { type FactsOf, probeNumber } from '../observation/observe.ts';
import { selectProbes } from '../observation/probes.ts';
import { COROSYNC_PROBES, findCorosyncRefusal, findUnloadedValues } from './corosync-file.ts';
import { findUnlimitedMembers, GROUP_MEMBERS } from './group-members.ts';
import {
  CHECK_FOLDERS,
  findDoubleQuorum,
  findSbdProblems,
  judgeStartAtBoot,
  MAX_DISK_PERCENT,
  probeReplacedProgram,
  SBD_PROBES,
} from './node.ts';
import { CHECK_DOMAINS } from './selinux.ts';
import { findStaleDeviceTimes, TIME_PROBES } from './times.ts';

export const NODE_PROBES = {
  ...SBD_PROBES,
  ...COROSYNC_PROBES,
  ...TIME_PROBES,
  ...selectProbes('agentSettings', 'votes'),
  usedPercent: probeNumber('set -- $(df --output=pcent /var/lib/pacemaker); echo "$2"'),
  folders: CHECK_FOLDERS,
  domains: CHECK_DOMAINS,
  groupMembers: GROUP_MEMBERS,
  /** The page and the metrics of an older server lack the problems that a release adds. */
  runsReplacedWeb: probeReplacedProgram('pacemaker-web'),
  brokenLinks: { script: 'corosync-cfgtool -s', read: readBrokenLinks },
  linkAddresses: { script: 'corosync-cfgtool -s', read: readLinkAddresses },
};

type NodeFacts = FactsOf<typeof NODE_PROBES>;

interface BrokenLink {
  readonly nodeId: string;
  readonly link: string;
  readonly hasOtherLink: boolean;
}

/** Corosync has resolved them, if its file has names. */
function readLinkAddresses(output: string): readonly string[] {
  return output.match(/(?<=^\s*addr\s*= )[\da-f.:]+/gm) ?? [];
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

interface NodeRule {
  readonly level: HostFinding['level'];
  /** Each cause has an alert of its own, whose id in the event history contains this word. */
  readonly cause: string;
  /** The text for the manual. */
  readonly text: string;
  /** A procedure of the set-up changes the files first, and reloads or restarts afterwards. */
  readonly pausesDuringSetup?: true;
  /** See that field of `HostFinding`. */
  readonly isWatched?: true;
  readonly find: (facts: NodeFacts, status: ClusterStatus | undefined) => readonly string[];
}

export const NODE_RULES: readonly NodeRule[] = [
  {
    level: 'error',
    cause: 'corosync-file',
    text: 'a corosync.conf that `corosync -t` refuses',
    find: findCorosyncRefusal,
  },
  {
    level: 'error',
    cause: 'full-disk',
    text: `a disk of the CIB that is more than ${MAX_DISK_PERCENT} % full`,
    find: ({ usedPercent }) =>
      usedPercent > MAX_DISK_PERCENT
        ? [`the file system of /var/lib/pacemaker is ${usedPercent} % full`]
        : [],
  },
  {
    level: 'warning',
    cause: 'unloaded-values',
    text: 'other nodes, timeouts, ciphers or rules of the quorum in that file than in the running Corosync',
    pausesDuringSetup: true,
    find: findUnloadedValues,
  },
  {
    level: 'warning',
    cause: 'device-times',
    text: 'other times of the quorum device in that file than in the running `corosync-qdevice`',
    pausesDuringSetup: true,
    find: findStaleDeviceTimes,
  },
  {
    level: 'warning',
    cause: 'link',
    text: 'a disconnected link to a member that another link reaches',
    pausesDuringSetup: true,
    isWatched: true,
    find: (facts, status) => describeBrokenLinks(facts.brokenLinks, link => findMember(facts, status, link)),
  },
  {
    level: 'warning',
    cause: 'sbd',
    text: 'an sbd that lacks its watchdog, is disabled, or is hidden by `hidepid`',
    pausesDuringSetup: true,
    find: findSbdProblems,
  },
  {
    level: 'warning',
    cause: 'double-quorum',
    text: 'a quorum of at most half the votes of three or more nodes',
    pausesDuringSetup: true,
    find: ({ configuration, votes }) => findDoubleQuorum(configuration, votes?.quorum),
  },
  {
    level: 'warning',
    cause: 'selinux',
    text: 'wrong labels or domains of SELinux',
    find: ({ domains }) => domains,
  },
  {
    level: 'warning',
    cause: 'old-web',
    text: 'a `pacemaker-web` that still runs the program from before an upgrade',
    find: ({ runsReplacedWeb }) =>
      runsReplacedWeb
        ? [
            'pacemaker-web still runs the program from before the last upgrade; run "systemctl restart pacemaker-web" there',
          ]
        : [],
  },
  {
    level: 'advice',
    cause: 'start-at-boot',
    text: 'a cluster that does not start at boot, or with the agent `pgsqlms` one that does',
    find: ({ units }, status) =>
      judgeStartAtBoot(units.enabledUnits, status).flatMap(({ level, text }) =>
        level === 'warn' ? text : [],
      ),
  },
  {
    level: 'advice',
    cause: 'agent-settings',
    text: 'limits or variables of `pacemaker.service` that the agents do not get',
    find: ({ agentSettings }) => listAgentSettings(agentSettings),
  },
  {
    level: 'advice',
    cause: 'folders',
    text: 'a `/run` that is full or not in memory; a CIB in memory or with `nobarrier`',
    find: ({ folders }) => folders,
  },
  {
    level: 'advice',
    cause: 'group-members',
    text: 'members of the group `haclient` in a cluster without `haclient-limit` and without ACLs',
    find: ({ groupMembers }, status) => findUnlimitedMembers(groupMembers, status),
  },
];

/** Without a status, the cluster does not run on the host of the shell. */
export function judgeNode(facts: NodeFacts, status: ClusterStatus | undefined): readonly HostFinding[] {
  const isChanging =
    status !== undefined &&
    listProcedures(status.cib, status.now).some(({ kind, state }) => kind === 'other' && state === 'running');
  return NODE_RULES.filter(({ pausesDuringSetup }) => !(pausesDuringSetup && isChanging)).flatMap(
    ({ level, cause, isWatched, find }) =>
      find(facts, status).map(text => ({ level, cause, text, ...(isWatched && { isWatched }) })),
  );
}
