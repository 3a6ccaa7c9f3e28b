/** The facts from which the commands of the set-up choose their next step. They are read with programs that Pacemaker has, too. */

import { parseVotes, type Votes } from '../../core/corosync/votes.ts';
import { findNodeByName } from '../../core/model/names.ts';
import type { ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { parseXml } from '../../core/xml/parse.ts';
import { hostTime } from '../../system/clock.ts';
import { describeFailure } from '../../system/ssh/host-command.ts';
import { type ClusterHost, COROSYNC_CONF } from '../hosts/cluster-hosts.ts';
import { runOnHost } from '../hosts/run-on-hosts.ts';
import type { Session } from '../shell/session.ts';

export type Unit = 'corosync' | 'pacemaker' | 'corosync-qdevice' | 'sbd';

export interface HostState extends ClusterHost {
  /** A unit that starts or stops is neither active nor stopped. */
  readonly activeUnits: readonly string[];
  readonly stoppedUnits: readonly string[];
  readonly enabledUnits: readonly string[];
  readonly hasDlm: boolean;
  /** In the CIB on its disk. */
  readonly hasResources: boolean;
  /** Absent if Corosync does not answer. */
  readonly votes: Votes | undefined;
  /** Those of the nodes and of the quorum device, as the running Corosync has them. */
  readonly loadedAddresses: readonly string[];
  /** The text of corosync.conf; empty if there is none. */
  readonly configuration: string;
}

export interface SilentHost extends ClusterHost {
  readonly reason: string;
}

export interface Facts {
  readonly hosts: readonly HostState[];
  readonly silentHosts: readonly SilentHost[];
  /** Both are from the first host that has them, preferably one with quorum. */
  readonly votes: Votes | undefined;
  readonly status: ClusterStatus | undefined;
}

const SCRIPT = `# observe the host
units='corosync pacemaker corosync-qdevice sbd'
set -- $(systemctl is-active $units); [ $# = 4 ] || exit 1
for unit in $units; do
  echo "$1 $unit"; shift
  for link in /etc/systemd/system/*/$unit.service; do [ ! -L "$link" ] || echo "enabled $unit"; done
done
! pidof dlm_controld >/dev/null || echo 'has dlm'
! grep -Eqs '<(primitive|bundle) ' /var/lib/pacemaker/cib/cib.xml || echo 'has resources'
timeout 10 corosync-quorumtool -s -i 2>/dev/null
timeout 10 corosync-cmapctl nodelist.node quorum.device 2>/dev/null | sed -En 's/.*(ring._addr|net.host) .* = /loaded /p'
echo configuration
[ ! -e ${COROSYNC_CONF} ] || cat ${COROSYNC_CONF}`;

async function observeHost(session: Session, { name, host }: ClusterHost): Promise<HostState | SilentHost> {
  const place = { name, ...(host !== undefined && { host }) };
  const result = await runOnHost(session, place, { script: SCRIPT, timeoutSeconds: 40 });
  if (result.status !== 0) return { ...place, reason: describeFailure({ ...result, output: '' }) };
  const [, text = '', configuration = ''] = /^(.*?)^configuration\n(.*)/ms.exec(result.output) ?? [];
  const list = (keys: string) =>
    [...text.matchAll(new RegExp(`^(?:${keys}) (.*)`, 'gm'))].map(([, value = '']) => value);
  return {
    ...place,
    activeUnits: list('active|reloading'),
    stoppedUnits: list('inactive|failed|unknown'),
    enabledUnits: list('enabled'),
    hasDlm: list('has').includes('dlm'),
    hasResources: list('has').includes('resources'),
    votes: parseVotes(text),
    loadedAddresses: list('loaded'),
    configuration,
  };
}

/** `outsider`: the name of a host that joins or leaves. Its view may be that of another cluster. */
export async function observeCluster(
  session: Session,
  places: readonly ClusterHost[],
  outsider?: string,
): Promise<Facts> {
  const states = await Promise.all(places.map(place => observeHost(session, place)));
  const hosts = states.filter(state => 'votes' in state);
  const sources = hosts
    .filter(({ name }) => name !== outsider)
    .toSorted((left, right) => Number(hasQuorum(right)) - Number(hasQuorum(left)));
  const source = sources.find(host => isActive(host, 'pacemaker'));
  const query =
    source && (await runOnHost(session, source, { script: 'cibadmin --query', timeoutSeconds: 30 }));
  const parsed = query?.status === 0 ? parseXml(query.output) : undefined;
  return {
    hosts,
    silentHosts: states.filter(state => 'reason' in state),
    votes: sources.find(({ votes }) => votes !== undefined)?.votes,
    status: parsed?.ok ? readClusterStatus({ cib: parsed.root, ...hostTime() }) : undefined,
  };
}

/** For a command that continues without a silent host, and judges it by the CIB. One lost answer must not decide that. */
export async function observeWithRetry(
  session: Session,
  places: readonly ClusterHost[],
  outsider?: string,
): Promise<Facts> {
  const first = await observeCluster(session, places, outsider);
  if (first.silentHosts.length === 0) return first;
  const second = await observeCluster(session, places, outsider);
  const countAnswers = ({ hosts, status }: Facts): number => hosts.length + Number(status !== undefined);
  return countAnswers(second) < countAnswers(first) ? first : second;
}

export const isActive = (host: HostState, unit: Unit): boolean => host.activeUnits.includes(unit);
export const isStopped = (host: HostState, unit: Unit): boolean => host.stoppedUnits.includes(unit);
export const hasQuorum = ({ votes }: Pick<Facts, 'votes'>): boolean => votes?.isQuorate === true;

export const listNames = (hosts: readonly { readonly name: string }[]): string =>
  hosts.map(({ name }) => name).join(', ');

/** The present states of these hosts, if they have answered. */
export const selectStates = ({ hosts }: Facts, places: readonly ClusterHost[]): readonly HostState[] =>
  hosts.filter(({ name }) => findNodeByName(places, name) !== undefined);

export const describeSilence = ({ name, reason }: SilentHost): string => `${name} does not answer: ${reason}`;

export function isOnline({ status }: Facts, { name }: ClusterHost): boolean {
  const node = status?.dc && findNodeByName(status.nodes, name);
  return node?.online === true && !node.pending && !node.unclean;
}

/** The active resources of these nodes, or of all, without the fence devices. */
export const listServices = ({ status }: Facts, hosts?: readonly ClusterHost[]): readonly ResourceStatus[] =>
  (status?.nodes ?? [])
    .filter(({ name }) => hosts === undefined || findNodeByName(hosts, name) !== undefined)
    .flatMap(({ activeResources }) => activeResources.filter(({ flags }) => !flags.fenceDevice));

/** The services that continue when Pacemaker stops. */
export const listUnmanaged = (facts: Facts, hosts: readonly ClusterHost[]): readonly ResourceStatus[] =>
  listServices(facts, hosts).filter(({ flags }) => !flags.managed || flags.blocked);

/** Without the numbers of instances. */
export const listIds = (resources: readonly ResourceStatus[]): readonly string[] => [
  ...new Set(resources.map(({ id }) => id.replace(/:\d+$/, ''))),
];
