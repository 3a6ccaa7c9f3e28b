/** The operations of a primitive after the statement `monitor`. */

import { parseIntervalOrZero } from '../../model/interval.ts';
import { parseRole } from '../../model/role.ts';
import { attribute, withAttribute, type XmlElement } from '../../xml/element.ts';
import { isAdvised, markAdvised } from '../advised-values.ts';

interface Target {
  readonly primitive: string;
  readonly operations: readonly XmlElement[];
  readonly usedIds: ReadonlySet<string>;
}

const getInterval = (operation: XmlElement): number => parseIntervalOrZero(attribute(operation, 'interval'));

/** A monitor without a role also watches a replica. */
function getWatchedRole(monitor: XmlElement): string | undefined {
  const role = parseRole(attribute(monitor, 'role') ?? 'Started');
  return role === 'Unpromoted' ? 'Started' : role;
}

/** The new monitor replaces the advised one of its role. Returns nothing if a person has typed the same monitor before. */
export function addMonitor(monitor: XmlElement, target: Target): readonly XmlElement[] | undefined {
  const { primitive, operations, usedIds } = target;
  const isRecurring = getInterval(monitor) > 0;
  const advised = operations.filter(operation => isRecurring && isAdvised(operation, 'interval'));
  const replaced = advised.find(other => getWatchedRole(other) === getWatchedRole(monitor));
  const kept = operations.filter(operation => operation !== replaced);

  const isSame = (other: XmlElement): boolean =>
    ['name', 'interval', 'role'].every(name => attribute(other, name) === attribute(monitor, name));
  if (kept.some(isSame)) return undefined;

  // The scheduler starts neither of two monitors with the same interval.
  const giveWay = (other: XmlElement): XmlElement => {
    const taken = [...kept, monitor].map(getInterval);
    let interval = getInterval(other);
    while (taken.includes(interval)) interval += 1000;
    const names = (['interval', 'timeout'] as const).filter(name => isAdvised(other, name));
    const moved = withAttribute(other, 'interval', `${Math.ceil(interval / 1000)}s`);
    return markAdvised(moved, { primitive, names, usedIds });
  };
  const collides = (other: XmlElement): boolean =>
    advised.includes(other) && getInterval(other) === getInterval(monitor);

  return [
    ...kept.map(other => (collides(other) ? giveWay(other) : other)),
    inheritTimeout(monitor, replaced, target),
  ];
}

/** Otherwise a new interval would also cut the timeout to 20 s. */
function inheritTimeout(monitor: XmlElement, replaced: XmlElement | undefined, target: Target): XmlElement {
  const timeout = replaced && attribute(replaced, 'timeout');
  if (replaced === undefined || timeout === undefined || attribute(monitor, 'timeout') !== undefined)
    return monitor;

  const inheritor = withAttribute(monitor, 'timeout', timeout);
  return isAdvised(replaced, 'timeout')
    ? markAdvised(inheritor, { ...target, names: ['timeout'] })
    : inheritor;
}
