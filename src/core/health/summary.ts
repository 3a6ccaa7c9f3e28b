/** The problems for a person in a hurry: first the services that are down, then each cause once. */

import { expectDefined } from '../base/assert.ts';
import { memoize } from '../base/memoize.ts';
import { compareText, formatList } from '../base/text.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { type Correction, type Offer, offerStep } from './corrections.ts';
import type { Overview } from './overview.ts';
import type { Problem } from './problems.ts';
import type { ResourceRow, RowService } from './rows.ts';
import { listTroubledRows } from './troubled-rows.ts';

export interface DownService {
  readonly id: string;
  /** Its primitives, by which the record of events has its downtime. */
  readonly parts: readonly string[];
  /** `unknown`: it is on a lost node that is not fenced yet, or may run in another partition. */
  readonly state: RowService['state'];
  readonly since: string | null;
  /** It is down and not managed, so a person may have started it unseen. */
  readonly isLastKnown: boolean;
}

/** The cause of the problem for such a service, and the end of its text. */
export const UNMANAGED = 'unmanaged';
export const LAST_KNOWN = ' (last known state)';

/** One line, which can stand for several problems. */
export interface Cause extends Problem {
  readonly commands: readonly string[];
  /** Those of `commands` that exist as data. */
  readonly corrections: readonly Correction[];
  /** The next attempt of `self-heal`, or the reason against one. */
  readonly outlook?: Problem | undefined;
  /** A service that is down for this cause. */
  readonly service?: string | undefined;
}

const isDevice = ({ agent }: ResourceRow): boolean => agent.startsWith('stonith:');

/** Also those that are unstable, or may be down. A resource in maintenance that is only not probed is none of these. */
export const listDownServices = memoize(
  ({ resources, nodes, cluster, problems }: Overview): readonly DownService[] => {
    const lacksNode = !cluster.quorate || cluster.dc === null || nodes.some(({ state }) => state === 'lost');
    const isOnAbsentNode = ({ cells }: ResourceRow): boolean =>
      nodes.some(({ name, state }) => ['offline', 'pending', 'leaving'].includes(state) && name in cells);
    const lastKnown = new Set(problems.flatMap(({ subject, cause }) => (cause === UNMANAGED ? subject : [])));
    const reported = new Set(
      problems.flatMap(({ kind, subject }) => (kind === 'not-running' ? subject : [])),
    );
    return listTroubledRows(resources)
      .filter(
        ({ row, service, parts }) =>
          !parts.every(isDevice) &&
          (service.state !== 'unknown' ||
            lacksNode ||
            reported.has(row.id) ||
            service.since !== null ||
            parts.some(part => part.state === 'failed' || isOnAbsentNode(part))),
      )
      .map(({ row, service: { state, since }, parts }) => ({
        id: row.id,
        parts: parts.map(({ id }) => id),
        state,
        since,
        isLastKnown: lastKnown.has(row.id),
      }));
  },
);

/** `web, shop are down; mail is unstable; db may be down`. The plugin for Nagios matches these words. */
export const formatDownServices = (services: readonly DownService[]): string =>
  ['down', 'unstable', 'unknown']
    .flatMap(state => {
      const same = services.filter(service => service.state === state);
      return [...Map.groupBy(same, ({ isLastKnown }) => (isLastKnown ? LAST_KNOWN : ''))].map(
        ([mark, group]) => {
          const verb = group.length === 1 ? 'is' : 'are';
          return `${formatList(group.map(({ id }) => id))} ${state === 'unknown' ? 'may be down' : `${verb} ${state}`}${mark}`;
        },
      );
    })
    .join('; ');

/** The begin of the oldest outage, in ISO 8601. After a restart of the whole cluster, only the event history has it. */
export const findOutageBegin = (services: readonly DownService[]): string | undefined =>
  services.flatMap(({ since }) => since ?? []).sort()[0];

/** Follows that time, unless all of the services share it. */
export function qualifyOutageBegin(services: readonly DownService[]): string {
  const begin = findOutageBegin(services) ?? null;
  const first = services.filter(({ since }) => since === begin).map(({ id }) => id);
  return first.length === services.length ? '' : ` (the time of ${formatList(first)})`;
}

/** These explain other problems. */
const ROOT_KINDS: readonly Problem['kind'][] = [
  'messages-stalled',
  'scheduler-crash',
  'no-quorum',
  'node-lost',
  'node-never-joined',
  'no-fence-device',
  'unfencing-failed',
];
const CONSEQUENCES: readonly Problem['kind'][] = ['not-running', 'no-primary', 'unstable'];

export const listCauses = memoize((overview: Overview): readonly Cause[] => {
  const { resources, problems } = overview;
  const parents = new Map(resources.map(({ id, parent }) => [id, parent]));
  const findTop = (subject: string): string => {
    const id = parents.has(subject) ? subject : stripInstanceNumber(subject);
    const parent = parents.get(id);
    return parent ? findTop(parent) : id;
  };
  const byTop = Map.groupBy(problems, ({ subject }) => findTop(subject));
  const down = new Map(listDownServices(overview).map(({ id }) => [findTop(id), id]));
  const merged = new Set<Problem>();
  const failures = problems.filter(({ kind }) => kind === 'failed-operation');
  const causes = [...Map.groupBy(failures, ({ cause }) => cause).values()].map((same): Cause => {
    const tops = [...new Set(same.map(({ subject }) => findTop(subject)))];
    const related = tops.flatMap(top => byTop.get(top) ?? []);
    // An old failure need not be the reason why a service is down.
    const isBarring = same.some(({ failure }) => failure?.isBarring);
    const isCause = isBarring || same.some(({ severity }) => severity === 'failed');
    const effects = related.filter(
      ({ kind, retry }) => isCause && (retry !== undefined || kind === 'not-running'),
    );
    for (const problem of [...same, ...effects]) merged.add(problem);
    return {
      ...mergeFailures(same, effects),
      service: isCause ? tops.map(top => down.get(top)).find(Boolean) : undefined,
    };
  });
  const others = problems
    .filter(problem => !merged.has(problem))
    .map(
      (problem): Cause => ({
        ...problem,
        severity: down.size > 0 && problem.kind === 'unfencing-failed' ? 'failed' : problem.severity,
        // The heading has that time.
        since: CONSEQUENCES.includes(problem.kind) ? null : problem.since,
        ...collectOffers([problem]),
        service: problem.kind === 'not-running' ? problem.subject : undefined,
      }),
    );
  return [...causes, ...others].sort((left, right) => rankCause(left) - rankCause(right));
});

function rankCause({ kind, severity, service }: Cause): number {
  if (severity !== 'failed') return severity === 'attention' ? 4 : 5;
  if (ROOT_KINDS.includes(kind)) return 0;
  if (CONSEQUENCES.includes(kind)) return 3;
  return service === undefined ? 2 : 1;
}

const listUnique = (names: readonly string[]): readonly string[] => [...new Set(names)].filter(Boolean);

/** Each command once. */
function collectOffers(offers: readonly Offer[]): Pick<Cause, 'commands' | 'corrections'> {
  const byCommand = new Map(offers.map(({ command, correction }) => [command, correction]));
  return {
    commands: [...byCommand.keys()].filter(Boolean),
    corrections: [...byCommand.values()].filter(correction => correction !== undefined),
  };
}

/** `web, shop failed on node1; mail failed on node2`: resources share a clause only if they share their nodes. */
function describePlaces(failures: readonly Problem[]): string {
  const places = [...Map.groupBy(failures, ({ subject }) => stripInstanceNumber(subject))].map(
    ([id, own]) => ({
      id,
      nodes: formatList(listUnique(own.map(({ failure }) => failure?.node ?? ''))),
    }),
  );
  return [...Map.groupBy(places, ({ nodes }) => nodes)]
    .map(([nodes, same]) => `${formatList(same.map(({ id }) => id))} failed on ${nodes}`)
    .join('; ');
}

/** `same` have one reason. An attempt interrupts nothing, so it is offered in the place of a cleanup. */
function mergeFailures(same: readonly Problem[], effects: readonly Problem[]): Cause {
  const first = expectDefined(same[0], 'a failure');
  const ids = listUnique(same.map(({ subject }) => stripInstanceNumber(subject)));
  const retries = effects.filter(({ retry }) => retry !== undefined);
  const [next] = retries.toSorted((left, right) =>
    compareText(left.retry?.next ?? '~', right.retry?.next ?? '~'),
  );
  const isLiteral = ids.length === 1 || same.every(({ details }) => details === first.details);
  const cleanups = same.length === 1 ? [first] : ids.map(id => offerStep({ verb: 'cleanup', subject: id }));
  return {
    ...first,
    severity: [...same, ...effects].some(({ severity }) => severity === 'failed') ? 'failed' : 'attention',
    text: describePlaces(same),
    details: isLiteral ? first.details : `${first.details} The others failed likewise.`,
    outlook: next,
    since: effects.length === 0 ? first.since : null,
    ...collectOffers(next === undefined ? cleanups : retries.filter(({ kind }) => kind === next.kind)),
  };
}
