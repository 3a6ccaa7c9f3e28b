/** A timer that counts from a boot or from its own start would run its job again after each move. */

import type { Check, NewService } from './services.ts';
import { warnOf } from './services.ts';
import { listUnits, type Units } from './units.ts';

export function checkCalendars(services: readonly NewService[], units: Units): Check | undefined {
  const results = services
    .filter(({ needsCalendar }) => needsCalendar)
    .flatMap(service =>
      listUnits(service).flatMap(name => {
        const timer = units.get(name);
        if (timer?.getText('LoadState') !== 'loaded') return [];

        // D-Bus names the settings with the unit of their values.
        const [setting] = timer.list<readonly [string]>('TimersMonotonic')[0] ?? [];
        if (setting === undefined && timer.has('TimersCalendar')) return [];
        const flaw = setting === undefined ? 'no OnCalendar=' : `${setting.replace('USec', 'Sec')}=`;
        const text = `${name} has ${flaw}, so each host would have due times of its own; give it only OnCalendar=, and run "systemctl daemon-reload"`;
        return [warnOf(service.id, text)];
      }),
    );
  return results.length === 0 ? undefined : { script: ':', read: () => results };
}
