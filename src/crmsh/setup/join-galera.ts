/** A host that was installed again is still in the list of its Galera. So the cluster starts a server there as soon as the host joins. */
import { type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import { listServices } from '../../core/health/settings.ts';
import { AGENT_ACCOUNT, listGaleraNodes } from '../../core/model/galera.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readParameters } from '../../core/status/configuration/attribute-sets.ts';
import type { GaleraStep } from '../../databases/galera/steps.ts';
import {
  describeGaleraData,
  type GaleraAccess,
  type GaleraData,
  getGaleraFolder,
  probeGaleraAccess,
  probeGaleraData,
} from '../../node-check/galera.ts';
import { observeHosts } from '../../observation/observe.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { runGaleraJob } from '../hosts/galera-jobs.ts';
import type { Session } from '../session/session.ts';

interface HostFacts {
  readonly data: GaleraData;
  readonly access: GaleraAccess;
}

interface Join {
  readonly own: ClusterHost;
  readonly members: readonly ClusterHost[];
  /** The command has `replace=` with the name of this host. */
  readonly replaces: boolean;
}

interface Preparation {
  readonly steps: readonly GaleraStep[];
  /** The allowlist of the members, if the recipe has prepared them. */
  readonly addresses: readonly string[] | undefined;
}

const isPrepared = ({ login, option }: GaleraAccess): boolean => login === AGENT_ACCOUNT && option.length > 0;

/** Returns `refused` if the first copy would delete data that the user has not given up. */
export function planGaleraJoin(
  { data, access }: HostFacts,
  members: readonly HostFacts[],
  { replaces }: Pick<Join, 'replaces'>,
): Preparation | 'refused' {
  const isMember = data.uuid !== undefined && members.some(member => member.data.uuid === data.uuid);
  const hasOwnData = !isMember && (data.uuid !== undefined || data.databases.length > 0);
  if (hasOwnData && !replaces) return 'refused';

  const addresses = members.map(member => member.access).find(isPrepared)?.option;
  if (!access.isInstalled) return { steps: [], addresses };
  // A move that was interrupted has left a part of the data, perhaps without a table.
  if (replaces && !isMember) return { steps: ['stop', 'replace'], addresses };
  return { steps: addresses === undefined ? [] : ['stop', isMember ? 'follow' : 'configure'], addresses };
}

async function prepareServer(
  session: Session,
  parameters: ReadonlyMap<string, string>,
  join: Join,
): Promise<Failure | undefined> {
  const { own } = join;
  const nodes = listGaleraNodes(parameters.get('wsrep_cluster_address') ?? '');
  if (!nodes.includes(own.name)) return undefined;

  const probes = { data: probeGaleraData(parameters), access: probeGaleraAccess(parameters) };
  const hosts = [own, ...join.members.filter(({ name }) => nodes.includes(name))];
  const [ofOwn, ...ofMembers] = await observeHosts(session, hosts, probes, { skipsClock: true });
  if (ofOwn === undefined || ofOwn.failure !== undefined)
    return failWith(`cannot inspect the data of MariaDB: ${ofOwn?.failure}`);

  const plan = planGaleraJoin(
    ofOwn.facts,
    ofMembers.map(({ facts }) => facts),
    join,
  );
  if (plan === 'refused')
    return failWith(
      `${own.name} is a node of a Galera, whose first copy would delete ${describeGaleraData(ofOwn.facts.data, parameters)}; add "replace=${own.name}" to move them aside`,
    );

  for (const step of plan.steps) {
    const job = {
      step,
      parameters: Object.fromEntries(parameters),
      values: { addresses: plan.addresses?.join() },
    };
    const result = await runGaleraJob(session, [own], job);
    if (isExpectedFailure(result)) return result;
  }
  if (plan.steps.includes('replace'))
    session.info(`${own.name}: the former data of MariaDB are in ${getGaleraFolder(parameters)}.replaced-*`);
  return undefined;
}

/** Gives the joining host the settings of the other servers, or refuses. */
export async function prepareGalera(
  session: Session,
  status: ClusterStatus | undefined,
  join: Join,
): Promise<true | Failure> {
  if (status === undefined) return true;

  for (const [, server] of listServices(status).filter(([, { agent }]) => agent?.type === 'galera')) {
    const failure = await prepareServer(session, readParameters(status, server, undefined), join);
    if (failure !== undefined) return failure;
  }
  return true;
}
