/** The DC supervises the stops before a deletion, whose client can die: see `core/cib/deletion-request.ts`. */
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
import type { GraphAction, TransitionGraph } from '../../../transition/graph.ts';
import type { XmlElement } from '../../../xml/element.ts';
import { getCib, getDcState, log, type Turn, updateDcState, writeCib } from '../turn.ts';

/** From the end of the stops to the write of the change. */
const CLIENT_TIMEOUT = seconds(30);
/** After a refused write, the next scheduler run repeats it. */
const RETRY_DELAY = seconds(10);

const ENDING_OPERATIONS = ['stop', 'demote', 'migrate_to'];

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
  const { ignoresShields } = getDcState(turn);
  if (ignoresShields && shielded.length === 0) updateDcState(turn, { ignoresShields: false });
  if (ignoresShields || shielded.length === 0) return false;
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

/** `actions` are those of a transition for the present configuration. */
export function endAbandonedDeletions(turn: Turn, actions: readonly GraphAction[]): void {
  const [{ cib }, { deletionDeadlines }, { now }] = [turn.state, getDcState(turn), turn.env];
  if (cib === undefined) return;
  const requests = listDeletionRequests(cib);
  if (requests.length === 0 && deletionDeadlines === undefined) return;
  const busy = new Set(listOwners(cib, actions, [...ENDING_OPERATIONS, 'start', 'promote']));
  const deadlines = new Map<string, Instant>();
  let changed = cib;
  for (const { key, stopped, affected } of requests) {
    if ([...stopped, ...affected].some(id => busy.has(id))) continue;
    const deadline = deletionDeadlines?.get(key) ?? addDuration(now, CLIENT_TIMEOUT);
    if (stopped.length === 0) changed = withoutDeletionRequests(changed, key);
    else if (deadline > now) deadlines.set(key, deadline);
    else {
      log(turn, 'warning', `deletion: no client has deleted ${stopped.join(', ')}, so the stop is withdrawn`);
      changed = withoutOverrides(changed, 'target-role', key);
    }
  }
  writeChange(turn, changed);
  const retryAt = changed === cib ? undefined : addDuration(now, RETRY_DELAY);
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
