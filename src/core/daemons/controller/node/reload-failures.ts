/** A good start proves the files of a unit, so it ends the warning about a failed reload on its node. */

import { createFailureDeletion, hasFailedReload } from '../../../cib/reload-failures.ts';
import { stripInstanceNumber } from '../../../model/names.ts';
import { type Turn, writeCib } from '../turn.ts';

export function clearReloadFailure(turn: Turn, startedResource: string): void {
  const { cib } = turn.state;
  const place = { resource: stripInstanceNumber(startedResource), node: turn.env.node.name };
  if (cib !== undefined && hasFailedReload(cib, place))
    writeCib(turn, createFailureDeletion(place), { kind: 'other' });
}
