/** The harms that the configuration alone shows. Only a new one refuses a change, so an old one blocks no other work. */

import type { Flaw } from '../../core/health/settings.ts';
import type { ConfigurationHarm } from '../../core/model/harms.ts';
import type { Comparison } from './comparison.ts';
import { listNew } from './comparison.ts';
import { listUnstableDiskNames } from './disk-names.ts';
import { createFinding, type Finding } from './finding.ts';
import { listHealedData } from './healed-data.ts';
import { listTakenAddresses } from './taken-addresses.ts';
import { listTakenDisks } from './taken-disks.ts';
import { listTakenUnits } from './taken-units.ts';
import { listWatchedPrimaries } from './watched-primaries.ts';

/** Each message continues its object, and ends with the remedy. */
export const FINDERS: Readonly<Record<ConfigurationHarm, (comparison: Comparison) => readonly Flaw[]>> = {
  'taken-address': listTakenAddresses,
  'taken-unit': listTakenUnits,
  'taken-disk': comparison => listNew(comparison, listTakenDisks),
  'unstable-disk-name': comparison => listNew(comparison, listUnstableDiskNames),
  'healed-data': comparison => listNew(comparison, listHealedData),
  'watched-primary': comparison => listNew(comparison, listWatchedPrimaries),
};

export const listHarms = (comparison: Comparison): readonly Finding[] =>
  (Object.keys(FINDERS) as ConfigurationHarm[]).flatMap(harm =>
    FINDERS[harm](comparison).map(({ object, message }) =>
      createFinding(harm, { object, message: `${object}: ${message}` }),
    ),
  );
