/** The warnings of a change. Unlike a risk, a warning asks no question and stops no `crm apply`. */

import type { Flaw } from '../../core/health/settings.ts';
import { type Comparison, listNew } from './comparison.ts';
import { listUnwatched } from './new-findings.ts';
import { listOutweighedWatches } from './outweighed-watches.ts';
import { listReleasedNodeAddresses } from './taken-addresses.ts';

/** Each message continues its object, as in "web: it has no monitor". */
export function listWarnings(comparison: Comparison): readonly Flaw[] {
  const unwatched = listUnwatched(comparison, 'new').map(({ object, message }) => ({
    object,
    message: message.replace(object, 'it'),
  }));
  const changesPlacement = comparison.objects.some(
    ({ after }) => after?.kind === 'location' || after?.kind === 'group',
  );

  return [
    ...listReleasedNodeAddresses(comparison),
    ...unwatched,
    ...(changesPlacement ? listNew(comparison, listOutweighedWatches) : []),
  ];
}
