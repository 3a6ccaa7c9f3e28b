/**
 * The DC supervises the stops before a deletion, whose client can die: see `core/cib/deletion-request.ts`.
 *
 * Before a client deletes running resources, it adds a request to the configuration. That stops them by `target-role`, and gives
 * the resources that depend on them a shield: these are unmanaged, so that they continue.
 */
import { addDuration, earliest, type Instant, seconds } from '../../../base/time.ts';
import {
  createOwnerLookup,
  digestSituation,
  listDeletionRequests,
  withoutDeletionRequests,
  withoutOverrides,
} from '../../../cib/deletion-request.ts';
import { requireConfiguration } from '../../../cib/patchset/apply.ts';
import { createPatchset } from '../../../cib/patchset/create.ts';
import { ENDING_OPERATIONS } from '../../../transition/actions.ts';
import type { GraphAction, TransitionGraph } from '../../../transition/graph.ts';
import type { XmlElement } from '../../../xml/element.ts';
import { getCib, getDcState, log, type Turn, updateDcState, writeCib } from '../turn.ts';

/** From the end of the stops to the write of the change. */
const CLIENT_TIMEOUT = seconds(30);
/** After a refused write, the next scheduler run repeats it. */
const RETRY_DELAY = seconds(10);

function listOwners(
  cib: XmlElement,
  actions: readonly GraphAction[],
  operations: readonly string[],
): readonly string[] {
  const findOwner = createOwnerLookup(cib);
  return actions
    .filter(({ kind, operation }) => kind !== 'pseudo_event' && operations.includes(operation))
    .flatMap(({ resource }) => findOwner(resource?.id ?? '') ?? []);
}

/**
 * A standby or a failure would unmount the file system under a shielded database. So the shields hold only while nothing
 * unforeseen must stop. Returns whether they end; the graph is then invalid.
 */
export function endUnsafeShields(turn: Turn, graph: TransitionGraph): boolean {
  const { cib } = turn.state;
  if (cib === undefined) return false;
  const requests = listDeletionRequests(cib);
  const shielded = requests.flatMap(request => request.shielded);

  // Shields that have ended stay so until their requests are gone. The next deletion has its shields again.
  const { ignoresShields } = getDcState(turn);
  if (ignoresShields && shielded.length === 0) updateDcState(turn, { ignoresShields: false });
  if (ignoresShields || shielded.length === 0) return false;

  // The client has planned for the stops of these resources, and for one situation: the quorum, the tickets and the shutdowns.
  // A change of that can require the stop of a shielded resource, which the graph would not show, because that is unmanaged.
  const foreseen = new Set(requests.flatMap(({ stopped, affected }) => [...stopped, ...affected]));
  const actions = graph.synapses.flatMap(synapse => synapse.actions);
  const isSafe =
    requests.every(({ situation }) => situation === digestSituation(cib)) &&
    listOwners(cib, actions, ENDING_OPERATIONS).every(id => foreseen.has(id));
  if (isSafe) return false;

  log(turn, 'notice', `deletion: the cluster has other work, so it manages ${shielded.join(', ')} again`);
  updateDcState(turn, { ignoresShields: true });
  return true;
}

/** The CIB for the scheduler. The end of the shields is not written, because a recovery must not wait for a write. */
export const dropEndedShields = (turn: Turn): XmlElement =>
  getDcState(turn).ignoresShields ? withoutOverrides(getCib(turn), 'is-managed') : getCib(turn);

/**
 * Takes back the requests whose client has not gone on after the stops. Otherwise its resources would stay stopped or
 * unmanaged for ever. `actions` are those of a transition for the present configuration.
 */
export function endAbandonedDeletions(turn: Turn, actions: readonly GraphAction[]): void {
  const { cib } = turn.state;
  const { deletionDeadlines } = getDcState(turn);
  const { now } = turn.env;
  if (cib === undefined) return;
  const requests = listDeletionRequests(cib);

  // The deadline of a request that has ended still has to be dropped.
  if (requests.length === 0 && deletionDeadlines === undefined) return;

  const busyResources = new Set(listOwners(cib, actions, [...ENDING_OPERATIONS, 'start', 'promote']));
  const deadlines = new Map<string, Instant>();
  let changedCib = cib;
  for (const { key, stopped, affected } of requests) {
    // The time of the client begins when the cluster has done its part: for the resources that the request stops, and for the
    // further ones that it names as `affected`. A request without a deadline has just reached that point.
    if ([...stopped, ...affected].some(id => busyResources.has(id))) continue;

    const deadline = deletionDeadlines?.get(key) ?? addDuration(now, CLIENT_TIMEOUT);
    if (stopped.length === 0) {
      // The stops are withdrawn and their resources have started, so the shields can end.
      changedCib = withoutDeletionRequests(changedCib, key);
    } else if (deadline > now) {
      deadlines.set(key, deadline);
    } else {
      // The shields stay for now: without them, the resources that depend on the stopped ones would stop.
      log(turn, 'warning', `deletion: no client has deleted ${stopped.join(', ')}, so the stop is withdrawn`);
      changedCib = withoutOverrides(changedCib, 'target-role', key);
    }
  }
  writeChange(turn, changedCib);

  const retryAt = changedCib === cib ? undefined : addDuration(now, RETRY_DELAY);
  updateDcState(turn, {
    deletionDeadlines: deadlines.size > 0 ? deadlines : undefined,
    recheckAt: earliest(getDcState(turn).recheckAt, retryAt, ...deadlines.values()),
  });
}

function writeChange(turn: Turn, changed: XmlElement): void {
  const cib = getCib(turn);
  const patchset = createPatchset(cib, changed, { withoutVersions: true });
  if (patchset !== undefined)
    writeCib(turn, { operation: 'patch', input: requireConfiguration(patchset, cib) }, { kind: 'other' });
}
