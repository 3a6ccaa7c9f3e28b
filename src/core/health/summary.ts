/** The problems for a person in a hurry: first the services that are down, then each cause once. */

import { expectDefined } from '../base/assert.ts';
import { memoize } from '../base/memoize.ts';
import { compareText, formatList } from '../base/text.ts';
import { stripInstanceNumber } from '../model/names.ts';
import type { Overview } from './overview.ts';
import type { Problem } from './problems.ts';
import type { ResourceRow } from './rows.ts';

export interface DownService {
  readonly id: string;
  /** Its primitives, by which the record of events has its downtime. */
  readonly parts: readonly string[];
  /** It is on a lost node that is not fenced yet. */
  readonly isUncertain: boolean;
}

/** One line, which can stand for several problems. */
export interface Cause extends Problem {
  readonly commands: readonly string[];
  /** The next attempt of `self-heal`, or the reason against one. */
  readonly outlook?: Problem | undefined;
  /** A service that is down for this cause. */
  readonly service?: string | undefined;
}

const isDevice = ({ agent }: ResourceRow): boolean => agent.startsWith('stonith:');

/** The row and all below it. Each row stands before its members. */
function listRowsBelow(rows: readonly ResourceRow[], id: string): readonly ResourceRow[] {
  const ids = new Set<string | null>([id]);
  return rows.filter(row => (row.id === id || ids.has(row.parent)) && ids.add(row.id));
}

export const listDownServices = memoize(
  ({ resources, problems, nodes, cluster }: Overview): readonly DownService[] => {
    const named = new Set(problems.flatMap(({ kind, subject }) => (kind === 'no-primary' ? subject : [])));
    const lostNodes = nodes.flatMap(({ name, state }) => (state === 'lost' ? name : []));
    const retried = new Set<string | null>(
      problems.flatMap(({ kind, subject }) => (kind === 'retry' ? subject : [])),
    );
    const down = new Set<string | null>();
    return resources.flatMap(row => {
      const cells = Object.entries(row.cells);
      if (retried.has(row.parent)) retried.add(row.id);
      // An attempt of `self-heal` does not end the outage.
      if (
        retried.has(row.id) &&
        row.kind === 'primitive' &&
        row.state === 'busy' &&
        cells.every(([, cell]) => cell === 'busy')
      )
        named.add(row.id);
      const isServing = cells.some(
        ([, cell]) => cell === 'running' || cell === 'promoted' || cell === 'busy',
      );
      const isUncertain =
        cluster.quorate && cells.some(([node, cell]) => cell === 'unknown' && lostNodes.includes(node));
      // The cell of a group is failed if that of one member is.
      const hasFailed = row.state === 'failed' && (cells.length === 0 || row.kind === 'primitive');
      if (!down.has(row.parent) && !named.has(row.id) && (isServing || !(isUncertain || hasFailed)))
        return [];
      down.add(row.id);
      const parts = down.has(row.parent)
        ? []
        : listRowsBelow(resources, row.id).filter(part => part.kind === 'primitive' && !isDevice(part));
      return parts.length === 0 ? [] : { id: row.id, parts: parts.map(({ id }) => id), isUncertain };
    });
  },
);

/** `web, shop are down`, and the same for those that may be. */
export const formatDownServices = (services: readonly DownService[]): string =>
  [...Map.groupBy(services, ({ isUncertain }) => isUncertain)]
    .map(
      ([isUncertain, group]) =>
        `${formatList(group.map(({ id }) => id))} ${isUncertain ? 'may be' : group.length === 1 ? 'is' : 'are'} down`,
    )
    .join('; ');

/** These explain other problems. */
const ROOT_KINDS: readonly Problem['kind'][] = [
  'no-quorum',
  'node-lost',
  'node-never-joined',
  'no-fence-device',
  'unfencing-failed',
];
const CONSEQUENCES: readonly Problem['kind'][] = ['not-running', 'no-primary'];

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
  const causes = [...Map.groupBy(failures, identifyReason).values()].map((same): Cause => {
    const tops = [...new Set(same.map(({ subject }) => findTop(subject)))];
    const related = tops.flatMap(top => byTop.get(top) ?? []);
    // An old failure need not be the reason why a service is down.
    const isBarring = same.some(({ failure }) => failure?.isBarring);
    const effects = related.filter(
      ({ kind, retry }) => isBarring && (retry !== undefined || kind === 'not-running'),
    );
    for (const problem of [...same, ...effects]) merged.add(problem);
    return {
      ...mergeFailures(same, effects),
      service: isBarring ? tops.map(top => down.get(top)).find(Boolean) : undefined,
    };
  });
  const isLost = (node: string): boolean =>
    byTop.get(node)?.some(({ kind }) => kind === 'node-lost') ?? false;
  const others = problems
    .filter(problem => !merged.has(problem))
    .filter(({ kind, subject }) => kind !== 'lost-redundancy' || !isLost(subject))
    .map(
      (problem): Cause => ({
        ...problem,
        severity: down.size > 0 && problem.kind === 'unfencing-failed' ? 'failed' : problem.severity,
        commands: [problem.command].filter(Boolean),
        service: problem.kind === 'not-running' ? problem.subject : undefined,
      }),
    );
  return [...causes, ...others].sort((left, right) => rankCause(left) - rankCause(right));
});

/** The same reason has other times and process ids on each node, and can have the name of the node or of the resource. */
function identifyReason({ details, subject, failure }: Problem): string {
  const names = [stripInstanceNumber(subject), failure?.node];
  return details
    .replace(/\d\d:\d\d:\d\d[.,]?\d*|\d+#\d+|\[\d+\]/g, '')
    .replace(/[\w-]+/g, word => (names.includes(word) ? '' : word));
}

function rankCause({ kind, severity, service }: Cause): number {
  if (severity !== 'failed') return severity === 'attention' ? 4 : 5;
  if (ROOT_KINDS.includes(kind)) return 0;
  if (CONSEQUENCES.includes(kind)) return 3;
  return service === undefined ? 2 : 1;
}

/** `same` have one reason. An attempt interrupts nothing, so it is offered in the place of a cleanup. */
function mergeFailures(same: readonly Problem[], effects: readonly Problem[]): Cause {
  const first = expectDefined(same[0], 'a failure');
  const listUnique = (names: readonly string[]): readonly string[] => [...new Set(names)].filter(Boolean);
  const ids = listUnique(same.map(({ subject }) => stripInstanceNumber(subject)));
  const retries = effects.filter(({ retry }) => retry !== undefined);
  const [next] = retries.toSorted((left, right) =>
    compareText(left.retry?.next ?? '~', right.retry?.next ?? '~'),
  );
  const isLiteral = ids.length === 1 || same.every(({ details }) => details === first.details);
  const cleanups = same.length === 1 ? [first.command] : ids.map(id => `crm resource cleanup ${id}`);
  return {
    ...first,
    severity: [...same, ...effects].some(({ severity }) => severity === 'failed') ? 'failed' : 'attention',
    text: `${formatList(ids)} failed on ${formatList(listUnique(same.map(({ failure }) => failure?.node ?? '')))}`,
    details: isLiteral ? first.details : `${first.details} The others failed likewise.`,
    outlook: next,
    since: effects.length === 0 ? first.since : null,
    commands:
      next === undefined
        ? cleanups
        : listUnique(retries.flatMap(({ kind, command }) => (kind === next.kind ? command : []))),
  };
}
