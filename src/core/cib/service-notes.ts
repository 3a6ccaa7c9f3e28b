/**
 * The facts about services that the operation history loses with a restart, a cleanup or a fencing. The DC keeps them in the status
 * section, with or without `self-heal`. The scheduler does not read them.
 *
 * Suppose that a start waits 15 s and fails, again and again. For the scheduler the service is active during each start, and for a client it is
 * down all the time. Nor can the history tell a move from a recovery. So an interruption is harmless only with a note that it is intended.
 *
 * Times are milliseconds since 1970, by the clock of the DC; 0 is an unknown time.
 */

import { memoize } from '../base/memoize.ts';
import { childrenNamed, element, type XmlElement } from '../xml/element.ts';
import { findNotesElement } from './healing-notes.ts';
import {
  formatEntry,
  type Place,
  readFlag,
  readNames,
  readNumber,
  readPlace,
  readText,
} from './note-fields.ts';

export const SERVICE_NOTES = 'service_states';

/**
 * A primitive that has failed, and has not passed its probation since. `node` is empty unless it is an unpromoted instance of a
 * clone: any other resource takes its note along to the next node.
 */
export interface Probation extends Place {
  readonly service: string;
  /** The times of the first and of the last failure. */
  readonly since: number;
  readonly at: number;
  /** Identifies the run that has failed last. */
  readonly run: string;
  /** It has failed again during the probation. */
  readonly isUnstable: boolean;
  /** The last failure was a stop that has blocked it, so it may have kept running. */
  readonly wasBlocked?: true;
  /** The end of the probation; 0 until the primitive runs again. */
  readonly until: number;
}

/** The notes name services by the ids of their top-level resources. */
export interface ServiceNotes {
  /** The node that has written them. A new DC replaces those of its predecessor only with its first transition. */
  readonly dc: string;
  /** Changes with the reboot or the fencing of any node. */
  readonly boots: string;
  /** With the time since which they are down. */
  readonly down: ReadonlyMap<string, number>;
  /** The cluster moves, restarts or starts them since that time, and no fault is the reason. */
  readonly changing: ReadonlyMap<string, number>;
  readonly off: ReadonlySet<string>;
  readonly probations: readonly Probation[];
}

const readTimes = (xml: XmlElement, name: string): ReadonlyMap<string, number> =>
  new Map(
    childrenNamed(xml, name).flatMap(entry =>
      readNames(entry, 'services').map(id => [id, readNumber(entry, 'since')]),
    ),
  );

/** The thousand services of a lost node share one element. */
const formatTimes = (name: string, times: ReadonlyMap<string, number>): readonly XmlElement[] =>
  [...Map.groupBy(times.keys(), id => times.get(id))].map(([since, ids]) =>
    element(name, { id: `${name}:${since}`, since, services: ids.join(' ') }),
  );

const readNotes = memoize(
  (xml: XmlElement): ServiceNotes => ({
    dc: readText(xml, 'dc'),
    boots: readText(xml, 'boots'),
    down: readTimes(xml, 'down'),
    changing: readTimes(xml, 'changing'),
    off: new Set(readNames(xml, 'off')),
    probations: childrenNamed(xml, 'probation').map(entry => ({
      ...readPlace(entry),
      service: readText(entry, 'service'),
      since: readNumber(entry, 'since'),
      at: readNumber(entry, 'at'),
      run: readText(entry, 'run'),
      isUnstable: readFlag(entry, 'unstable'),
      ...(readFlag(entry, 'blocked') && { wasBlocked: true as const }),
      until: readNumber(entry, 'until'),
    })),
  }),
);

const NO_NOTES = element(SERVICE_NOTES);

export const readServiceNotes = (cib: XmlElement | undefined): ServiceNotes =>
  readNotes(findNotesElement(cib, SERVICE_NOTES) ?? NO_NOTES);

export const formatServiceNotes = ({
  dc,
  boots,
  down,
  changing,
  off,
  probations,
}: ServiceNotes): XmlElement =>
  element(SERVICE_NOTES, { dc, boots, off: [...off].join(' ') }, [
    ...formatTimes('down', down),
    ...formatTimes('changing', changing),
    ...probations.map(({ service, since, at, run, isUnstable, wasBlocked, until, ...place }) =>
      formatEntry('probation', place, {
        service,
        since,
        at,
        run,
        unstable: isUnstable,
        until,
        ...(wasBlocked && { blocked: true }),
      }),
    ),
  ]);

/**
 * The probation that a crash at this place breaks: its own, or that of another member of the service that runs again. Members that
 * fail together are one failure.
 */
export function findBrokenProbation(
  probations: readonly Probation[],
  crash: Place & { readonly service: string },
  now: number,
): Probation | undefined {
  return probations.find(
    ({ service, resource, node, until }) =>
      service === crash.service &&
      node === crash.node &&
      (until === 0 ? resource === crash.resource : now < until),
  );
}

/** Identifies a run by the start or promotion with which it began. The calls begin again after a reboot. */
export const identifyRun = (
  node: string,
  start: { readonly call: number; readonly lastChange: number | undefined },
): string => `${node}:${start.call}:${start.lastChange}`;

export const isRunOn = (run: string, node: string): boolean => run.startsWith(`${node}:`);

/** The failure of a run. `resource` is the id in the operation history. */
export interface RunFailure extends Place {
  readonly run: string;
  /** A monitor has found it. */
  readonly isCrash: boolean;
  readonly isOfPrimary: boolean;
}

const DELETED_CRASH = 'deleted_crash';

/** A cleanup has deleted it before any transition. The next transition replaces this entry with a probation. */
export const formatDeletedCrash = (crash: RunFailure): XmlElement =>
  formatEntry(DELETED_CRASH, crash, { run: crash.run, primary: crash.isOfPrimary });

export const listDeletedCrashes = memoize((cib: XmlElement): readonly RunFailure[] =>
  childrenNamed(findNotesElement(cib, SERVICE_NOTES) ?? NO_NOTES, DELETED_CRASH).map(entry => ({
    ...readPlace(entry),
    run: readText(entry, 'run'),
    isCrash: true,
    isOfPrimary: readFlag(entry, 'primary'),
  })),
);
