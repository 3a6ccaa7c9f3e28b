/** The DC completes restarts: see `core/cib/restart-request.ts`. */
import { addDuration, earliest, seconds } from '../../../base/time.ts';
import { createRestartEnd, listRestartRequests } from '../../../cib/restart-request.ts';
import type { GraphAction } from '../../../transition/graph.ts';
import { log, type Turn, updateDcState, writeCib } from '../turn.ts';

/** After a refused write, the next scheduler run repeats it. */
const RETRY_DELAY = seconds(10);

/**
 * Deletes the requests whose resource has stopped, or cannot be stopped. `actions` are those of a transition for the
 * present configuration: it has a stop for each requested resource that is active and can be stopped.
 */
export function completeRestarts(turn: Turn, actions: readonly GraphAction[]): void {
  const { cib, dcState } = turn.state;
  const requests = cib === undefined ? [] : listRestartRequests(cib);
  if (cib === undefined || requests.length === 0) return;

  const stopping = listStoppingResources(actions);
  const completed = requests.filter(({ resource }) => !stopping.has(resource));
  const call = createRestartEnd(cib, completed);
  if (call === undefined) return;

  log(turn, 'notice', `restart: ${completed.map(({ resource }) => resource).join(', ')} may start again`);
  writeCib(turn, call, { kind: 'other' });
  updateDcState(turn, { recheckAt: earliest(dcState?.recheckAt, addDuration(turn.env.now, RETRY_DELAY)) });
}

/** Ids without instance numbers. The stop of a group, clone or bundle is a pseudo event, which alone changes nothing. */
function listStoppingResources(actions: readonly GraphAction[]): ReadonlySet<string> {
  if (actions.every(({ kind }) => kind === 'pseudo_event')) return new Set();
  const stops = actions.filter(({ operation }) => operation === 'stop');
  return new Set(stops.map(({ operationKey }) => operationKey.replace(/(?::\d+)?_stop_0$/, '')));
}
