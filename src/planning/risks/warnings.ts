/** The warnings of a change. Unlike a risk, a warning asks no question and stops no `crm apply`. */

import { type Flaw, listServices } from '../../core/health/settings.ts';
import { classifyAgent, isSafeToRetry, mayBeUnit } from '../../core/model/known-agents.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import type { ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { hasOwnSetting } from '../../core/status/healing-settings.ts';
import type { Comparison } from './comparison.ts';
import { listUnwatched } from './new-findings.ts';
import { listOutweighedWatches } from './outweighed-watches.ts';
import { listTakenAddresses } from './taken-addresses.ts';

const isStorage = ({ agent }: ResourceStatus): boolean =>
  agent !== undefined && classifyAgent(agent) === 'storage';

/** The agent of a mail or a gate can stand beside a disk without using it. */
const mayUseDisk = (member: ResourceStatus): boolean =>
  isStorage(member) ||
  (member.agent !== undefined && mayBeUnit(member.agent) && !isSafeToRetry(member.agent));

/** The disk in its group declares that a unit has data, and `self-heal=true` that a start can harm none. */
const listHealedDisks = (status: ClusterStatus): readonly Flaw[] =>
  listServices(status).flatMap(([object, service]) => {
    const disk = service.parent?.kind === 'group' ? service.parent.children.find(isStorage) : undefined;
    if (disk === undefined || !mayUseDisk(service) || !hasOwnSetting(status, service)) return [];

    return {
      object,
      message: `with self-heal=true, it can start while you repair the data on ${stripInstanceNumber(disk.id)}, and destroy them; leave self-heal out for a service with data`,
    };
  });

/** Lists the earlier flaws only if there is a later one, because that can take a run of the scheduler. */
function listNew(
  { before, after }: Comparison,
  list: (status: ClusterStatus) => readonly Flaw[],
): readonly Flaw[] {
  const identify = ({ object, message }: Flaw): string => `${object} ${message}`;

  const flaws = list(after);
  const old = new Set(flaws.length === 0 ? [] : list(before).map(identify));
  return flaws.filter(flaw => !old.has(identify(flaw)));
}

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
    ...listTakenAddresses(comparison),
    ...unwatched,
    ...listNew(comparison, listHealedDisks),
    ...(changesPlacement ? listNew(comparison, listOutweighedWatches) : []),
  ];
}
