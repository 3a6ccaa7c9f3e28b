/** The host answers a crashed scheduler run with an empty graph, which looks like a cluster with nothing to do. */

import { SCHEDULER_CRASH } from '../../../cib/scheduler-crash.ts';
import { hideInText } from '../../../model/secrets.ts';
import { element } from '../../../xml/element.ts';
import { readNodeField } from '../node/history.ts';
import { type Turn, writeCib } from '../turn.ts';

const MAX_ERROR_LENGTH = 200;

/** Records the error of a scheduler run for the health. A run without one deletes that record. */
export function recordSchedulerCrash(turn: Turn, error = ''): void {
  const { id } = turn.env.node;
  const text = hideInText(error)
    .slice(0, MAX_ERROR_LENGTH)
    .replace(/[^ -~]+/g, ' ');
  if (text === (readNodeField(turn.state.cib, id, SCHEDULER_CRASH) ?? '')) return;

  const input = element('status', {}, [element('node_state', { id, [SCHEDULER_CRASH]: text })]);
  writeCib(turn, { operation: 'modify', section: 'status', input }, { kind: 'other' });
}
