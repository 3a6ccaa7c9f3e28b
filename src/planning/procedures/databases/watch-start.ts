/** The end of the set-up of Redis or Galera: it waits until the cluster has started all servers. */
import { isStoppedOnPurpose } from '../../../core/health/expectations.ts';
import { stripInstanceNumber } from '../../../core/model/names.ts';
import type { ClusterStatus, ResourceStatus } from '../../../core/status/cluster-status.ts';
import { type Decision, done, type Past, stop, waitAtMost } from '../decision.ts';
import { identifyFailure } from '../outlook.ts';
import type { DatabaseFacts, Request } from './facts.ts';

const WATCH_MS = 180_000;

export interface StartGoal<Server> {
  /** The nodes that must run a server. */
  readonly nodes: readonly string[];
  /** The resources that must be active, besides the clone. */
  readonly furtherResources: readonly string[];
  /** The failures from before the command, by `identifyFailure`. */
  readonly knownFailures?: readonly string[];
  /** Otherwise the server of an unpromoted instance does not run. */
  readonly hasReplicas: boolean;
  /** Why the servers do not replicate, although the cluster has started them. */
  readonly listStragglers: ((facts: DatabaseFacts<Server>, primary: string) => readonly string[]) | undefined;
}

const listNodes = (instances: readonly ResourceStatus[]): readonly string[] =>
  instances.flatMap(({ activeOn }) => activeOn.map(({ name }) => name));

const isActive = (resource: ResourceStatus | undefined): boolean =>
  resource?.role === 'Started' && !resource.pendingAction;

function listFailures(
  status: ClusterStatus,
  ids: readonly string[],
  known: readonly string[] = [],
): readonly string[] {
  return status.failures
    .filter(failure => !known.includes(identifyFailure(failure)))
    .filter(({ resource }) => ids.includes(stripInstanceNumber(resource)))
    .map(
      ({ node, resource, record }) =>
        `${node.name}: the ${record.operation} of ${stripInstanceNumber(resource)} has failed`,
    );
}

export function readProgress(
  {
    nodes,
    furtherResources,
    hasReplicas,
  }: Pick<StartGoal<unknown>, 'nodes' | 'furtherResources' | 'hasReplicas'>,
  { id, status: { resourceById } }: Request,
): { readonly primary: string | undefined; readonly isComplete: boolean } {
  const instances = resourceById.get(id)?.children.filter(({ pendingAction }) => !pendingAction) ?? [];
  const promoted = listNodes(instances.filter(({ role }) => role === 'Promoted'));
  const running = hasReplicas ? listNodes(instances) : promoted;

  const hasServers = nodes.every(name => running.includes(name));
  const hasFurther = furtherResources.every(further => isActive(resourceById.get(further)));
  return { primary: promoted[0], isComplete: hasServers && hasFurther };
}

/** Ends a wait that cannot succeed. */
export function checkClone(
  goal: Pick<StartGoal<unknown>, 'furtherResources' | 'knownFailures'>,
  { id, server, status }: Request,
): Decision<never> | undefined {
  const clone = status.resourceById.get(id);
  if (clone === undefined) return stop(`another command has deleted ${id}`);
  if (!clone.flags.managed || isStoppedOnPurpose(clone) || status.options.stopAll)
    return done(`${id} is configured, and starts when the cluster may start resources.`);

  // A restore on new hosts brings the devices only after this recipe.
  if (status.options.fencingEnabled && !status.options.haveFencing)
    return done(`${id} is configured, and starts when the cluster has a fence device.`);

  const failures = listFailures(status, [server, ...goal.furtherResources], goal.knownFailures);
  return failures.length > 0 ? stop(...failures) : undefined;
}

export function decideStart<Server>(
  goal: StartGoal<Server>,
  facts: DatabaseFacts<Server>,
  past: Past<unknown>,
): Decision<never> {
  const { request, silences } = facts;
  const { id } = request;
  const end = checkClone(goal, request);
  if (end !== undefined) return end;

  const { primary, isComplete } = readProgress(goal, request);
  const isStarted = primary !== undefined && isComplete;
  // A replica gives no answer while it loads its copy.
  const stragglers = isStarted
    ? [...silences.map(({ message }) => message), ...(goal.listStragglers?.(facts, primary) ?? [])]
    : [];
  if (isStarted && stragglers.length === 0) return done(`${id} runs on ${goal.nodes.join(', ')}.`);

  const wait = waitAtMost(past, `the start of ${id}`, WATCH_MS);
  if (wait !== undefined) return wait;

  // The promotion of a server of Galera lasts as long as its copy, and has its own timeout.
  if (primary !== undefined && !goal.hasReplicas)
    return done('The other servers continue to copy the first one: see "crm cluster health".');
  return isStarted ? stop(...stragglers) : stop(`${id} does not run on all nodes after ${WATCH_MS / 1000} s`);
}
