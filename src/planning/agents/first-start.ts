/**
 * When the rejection of a new resource by its agent shows a mistake. It has no earlier parameters to compare with, and an agent
 * rightly rejects a file on a disk that is not mounted yet.
 */

import {
  getPrimitiveId,
  indexResources,
  listPrimitiveIds,
  listTies,
  reverseTie,
  traceDependents,
} from '../../core/health/ties.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import { INFINITY } from '../../core/model/score.ts';
import { SECRET_MARK } from '../../core/model/secrets.ts';
import { listPlannedActions, type PlannedAction } from '../../core/rehearsal/timeline.ts';
import { findLocationScores } from '../../core/report/simulation/location-scores.ts';
import { isStorage } from '../../core/scheduler/explain/data-risks.ts';
import { type ScheduleInput, schedule } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { readParameters } from '../../core/status/configuration/attribute-sets.ts';
import { hasNodeStates } from '../base/paper-start.ts';
import type { Primitive } from './primitives.ts';

export interface FirstStart {
  /** The resource would start here. */
  readonly node: string;
  /** The agent has to accept the parameters on every other node, too. */
  readonly isPortable: boolean;
  /** Without root, the agent can also reject right parameters. */
  readonly needsRoot: boolean;
  /** Only a rejection with this text counts. Empty if each one does. */
  readonly evidence: string;
}

/** These check only the network of the host. */
const NETWORK_AGENTS = /^(?:IPaddr2?|Route)$/;
/** These provide nothing that another agent could look for. */
const INERT_AGENTS = /^(?:Dummy|Stateful|Delay|MailTo|ping|carrier)$/;
/** `controld` reads the cluster's present configuration, `nginx` and `rsyncd` reject their own defaults, and `remote` is no program. */
const UNTESTABLE_AGENTS = /^(?:controld|nginx|rsyncd|remote)$/;

interface Outlook {
  readonly status: ClusterStatus;
  readonly actions: readonly PlannedAction[];
  readonly traceRequired: ReturnType<typeof traceDependents>;
  /** The primitives that some node may not run. */
  readonly confined: ReadonlySet<string>;
}

/** The first starts in the changed CIB. The map has only the new primitives that would start, and that their agents can judge before the change. */
export function findFirstStarts(
  input: ScheduleInput,
  added: readonly Primitive[],
): ReadonlyMap<string, FirstStart> {
  const candidates = added.filter(isTestable);
  if (candidates.length === 0 || !hasNodeStates(input.cib)) return new Map();
  const outlook = createOutlook(input);
  return new Map(
    candidates.flatMap(({ id }) => {
      const start = describeStart(outlook, id);
      return start === undefined ? [] : [[id, start]];
    }),
  );
}

const isTestable = ({ agent, values }: Primitive): boolean =>
  agent.standard === 'ocf' &&
  !UNTESTABLE_AGENTS.test(agent.type) &&
  values.length > 0 &&
  !values.some(([, value]) => value === SECRET_MARK);

function createOutlook(input: ScheduleInput): Outlook {
  const transition = schedule(input);
  const { status } = transition;
  const ties = listTies(status).filter(({ kind }) => kind !== 'ticket');
  const colocations = ties.filter(({ kind }) => kind === 'colocation');
  const bound = findLocationScores(status)
    .filter(({ score }) => score < 0 || score === INFINITY)
    .flatMap(({ resource }) => listPrimitiveIds(status, resource));
  return {
    status,
    actions: listPlannedActions(transition),
    traceRequired: traceDependents(ties.map(reverseTie)),
    confined: traceDependents([...colocations, ...colocations.map(reverseTie)])(bound),
  };
}

function describeStart(outlook: Outlook, id: string): FirstStart | undefined {
  const { status, actions, confined } = outlook;
  const start = actions.find(
    action => action.operation === 'start' && stripInstanceNumber(action.resource) === id,
  );
  const [resource, node] = [indexResources(status).get(id), status.nodeByName.get(start?.node ?? '')];
  if (start === undefined || resource === undefined || node?.kind !== 'cluster') return undefined;
  const clone = (resource.parent?.parent ?? resource.parent)?.clone;
  // The agents of replicated databases look for their clone in the cluster, and some write to the database's settings.
  if (clone?.promotedMax) return undefined;
  const parameters = readParameters(status, resource, node);
  // The trial has no node, so it would not get the values of rules.
  if (String([...parameters]) !== String([...readParameters(status, resource, undefined)])) return undefined;
  const isNetwork = hasAgent(resource, NETWORK_AGENTS) && !parameters.has('network_namespace');
  const needs = listPrerequisites(outlook, start).filter(
    need => !hasAgent(need.resource, INERT_AGENTS) && !(isNetwork && isStorage(need.resource)),
  );
  // An address or a route can make a gateway reachable, but creates no network device.
  const device = isNetwork ? (parameters.get('device') ?? parameters.get('nic')) : undefined;
  const isDeviceCertain =
    device !== undefined && needs.every(need => hasAgent(need.resource, NETWORK_AGENTS));
  if (!isDeviceCertain && needs.some(({ isPending }) => isPending)) return undefined;
  return {
    node: node.name,
    isPortable: (isDeviceCertain || needs.length === 0) && status.options.symmetric && !confined.has(id),
    needsRoot: !isNetwork || clone !== undefined,
    evidence: isDeviceCertain && needs.length > 0 ? device : '',
  };
}

const hasAgent = ({ agent }: ResourceStatus, types: RegExp): boolean =>
  agent?.standard === 'ocf' && types.test(agent.type);

/** The resources to which a start is tied, and those that the transition starts or promotes before it. */
function listPrerequisites(
  { status, actions, traceRequired }: Outlook,
  start: PlannedAction,
): readonly { readonly resource: ResourceStatus; readonly isPending: boolean }[] {
  const earlier = new Set(start.after);
  for (const position of earlier) for (const input of actions[position]?.after ?? []) earlier.add(input);
  const listStarted = (list: readonly PlannedAction[]) =>
    list.flatMap(({ operation, resource }) =>
      /^(?:start|promote)$/.test(operation) ? stripInstanceNumber(resource) : [],
    );
  const [id, pending] = [stripInstanceNumber(start.resource), new Set(listStarted(actions))];
  const required = [...traceRequired([id])].map(getPrimitiveId);
  return [...required, ...listStarted(actions.filter((_, i) => earlier.has(i)))].flatMap(other => {
    const resource = indexResources(status).get(other);
    return resource === undefined || other === id ? [] : { resource, isPending: pending.has(other) };
  });
}
