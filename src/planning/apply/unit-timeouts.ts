/**
 * `crm script run` raises the timeouts of a unit to the limits that systemd has on the hosts. A recipe line has no facts about the hosts.
 * When it takes such a service over, its shorter timeout would show only in the next failover, as a failed start.
 */

import type { ObjectTable } from '../../core/crm-language/object-table.ts';
import { quoteIfNeeded } from '../../core/crm-language/words.ts';
import { parseIntervalOrZero } from '../../core/model/interval.ts';
import { attribute, walk } from '../../core/xml/element.ts';
import { splitStatements } from '../base/statements.ts';

const TIMEOUT = /\bop (start|stop) timeout=(\w+)/g;

/** Gives each unit in the text of a recipe the timeouts that it has in the cluster, where those are longer. */
export function keepLongerTimeouts(text: string, table: ObjectTable): string {
  const statements = [...splitStatements(text)].map(([id, statement]) => {
    const present = table.get(id)?.element;
    const isSameUnit =
      present !== undefined && statement.startsWith(`primitive ${id} systemd:${attribute(present, 'type')} `);
    if (!isSameUnit) return statement;

    return statement.replace(TIMEOUT, (whole, name: string, timeout: string) => {
      const operation = [...walk(present)].find(
        part => part.name === 'op' && attribute(part, 'name') === name,
      );
      const own = operation && attribute(operation, 'timeout');
      return parseIntervalOrZero(own) > parseIntervalOrZero(timeout)
        ? `op ${name} timeout=${quoteIfNeeded(own ?? '')}`
        : whole;
    });
  });
  return statements.join('');
}
