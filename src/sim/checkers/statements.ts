/** Compares the sentences of `--why` and the findings of `core/health` for one CIB with the services of the simulation. */
import { memoize } from '../../core/base/memoize.ts';
import { lookUp } from '../../core/base/table.ts';
import { createOverview, type Overview } from '../../core/health/overview.ts';
import type { ResourceRow } from '../../core/health/rows.ts';
import { formatDecision } from '../../core/report/explanation/decision-text.ts';
import { explain } from '../../core/scheduler/explain/explain.ts';
import type { Schedule } from '../../core/scheduler/schedule.ts';
import type { ResourceStatus } from '../../core/status/cluster-status.ts';
import type { ActiveRole } from '../world/ground-truth.ts';

/** The simulation at the time of a CIB, and during the transition for that CIB. */
export interface Facts {
  readonly serviceOf: (resource: string) => string;
  /** The nodes that have joined the DC. */
  readonly peers: readonly string[];
  /** Also the nodes whose `pacemakerd` is away. They count as online during their grace period. */
  readonly members: readonly string[];
  readonly isQuorate: boolean;
  readonly nodes: readonly string[];
  /** `unknown`: an agent was changing the service, or no agent had reported its state yet. */
  readonly roleOn: (service: string, node: string) => ActiveRole | 'stopped' | 'unknown';
  /** The nodes on which the transition has run the operation. */
  readonly nodesOf: (service: string, operation: string) => readonly string[];
}

/** A statement that could be compared. */
export interface Comparison {
  readonly statement: string;
  /** Absent if the statement is true. */
  readonly contradiction: string | undefined;
}

const isService = ({ kind, flags }: ResourceStatus): boolean =>
  kind === 'primitive' && !flags.fenceDevice && !flags.remoteConnection;

const listExplanations = memoize((plan: Schedule) =>
  plan.status.resources.flatMap(({ id }) => {
    const answer = explain(plan, { about: 'resource', resource: id });
    return 'unknown' in answer ? [] : answer;
  }),
);

export function compareExplanations(plan: Schedule, facts: Facts): readonly Comparison[] {
  const statements = listExplanations(plan).flatMap(({ subject, decision }) => {
    const resource = plan.status.resourceById.get(subject);
    if (resource === undefined || !isService(resource)) return [];
    return {
      service: facts.serviceOf(subject),
      text: formatDecision(decision),
      isUnique: resource.flags.unique,
    };
  });
  return statements.map(({ service, text, isUnique }) => {
    // An instance of an anonymous clone is the service on those nodes that no statement about another one names.
    const siblings = statements.filter(
      other => !isUnique && other.service === service && other.text !== text,
    );
    const nodes = facts.nodes.filter(
      node => !siblings.some(other => other.text.split(/[ ,;]+/).includes(node)),
    );
    const subject = { service, nodes, facts };
    return { statement: text, contradiction: checkPresent(text, subject) ?? checkFuture(text, subject) };
  });
}

interface Subject {
  readonly service: string;
  readonly nodes: readonly string[];
  readonly facts: Facts;
}

const NODE_LIST = '([\\w-]+(?:, [\\w-]+)*)';
const RUNNING = new RegExp(`^\\S+ is running on ${NODE_LIST}( \\(Promoted\\))?`);

function checkPresent(text: string, { service, nodes, facts }: Subject): string | undefined {
  const [, list, promoted] = RUNNING.exec(text) ?? [];
  const roles = nodes
    .filter(node => facts.peers.includes(node))
    .map(node => ({ node, role: facts.roleOn(service, node) }));
  const describe = (wrong: (typeof roles)[number] | undefined) =>
    wrong && `it is ${wrong.role} on ${wrong.node}`;
  if (list !== undefined) {
    const names = list.split(', ');
    const expected = (node: string) =>
      !names.includes(node) ? 'stopped' : promoted ? 'promoted' : 'started';
    const isWrong = ({ node, role }: (typeof roles)[number]) =>
      role !== 'unknown' &&
      (names.length > 1 ? (role === 'stopped') === names.includes(node) : role !== expected(node));
    return describe(roles.find(isWrong));
  }
  if (!/^\S+ is not running/.test(text)) return undefined;
  const active = roles.find(({ role }) => role === 'started' || role === 'promoted');
  if (active !== undefined || facts.isQuorate || text.includes('in this partition')) return describe(active);
  const elsewhere = nodes.find(node => ['started', 'promoted'].includes(facts.roleOn(service, node)));
  return elsewhere && `it is active on ${elsewhere}`;
}

/** The words after "will", and the operation that must follow: on the node that they name, or on the present one. */
const PROMISES: readonly (readonly [words: RegExp, operations: readonly string[]])[] = [
  [/ will (?:be started(?: and promoted)? on|start on|move to) ([\w-]+)/, ['start', 'migrate_from']],
  // After a restart, the promotion can be in the next transition: invariant 5 of `active-transition.ts`.
  [/ will be started and promoted/, ['promote']],
  [/ will be restarted/, ['start']],
  [/ will be promoted/, ['promote']],
  [/ will be demoted/, ['demote']],
  [/ will be stopped/, ['stop']],
];

function checkFuture(text: string, { service, nodes, facts }: Subject): string | undefined {
  const findNodes = (operations: readonly string[]) =>
    operations.flatMap(operation => facts.nodesOf(service, operation));
  for (const [words, operations] of text.includes(', unless ') ? [] : PROMISES) {
    const [match, target] = words.exec(text) ?? [];
    const isKept = findNodes(operations).some(node => target === undefined || node === target);
    if (match !== undefined && !isKept) return `no ${operations[0]} followed`;
  }
  // A stop on another node ends nothing: it completes a migration.
  const ownNodes = nodes.filter(node => text.split(/[ ,;]+/).includes(node));
  const excluded = listExcluded(text).find(operation =>
    findNodes([operation]).some(node => (operation === 'stop' ? ownNodes : nodes).includes(node)),
  );
  return excluded && `a ${excluded} followed`;
}

/** The operations that the statement rules out. */
function listExcluded(text: string): readonly string[] {
  if (/ will not be started| have joined| has joined/.test(text)) return ['start'];
  if (/ but cannot$/.test(text)) return ['stop'];
  const isFinal = / is blocked /.test(text) || RUNNING.exec(text)?.[0] === text;
  return isFinal ? ['start', 'stop', 'promote', 'demote', 'migrate_to'] : [];
}

export function compareHealth(plan: Schedule, facts: Facts): readonly Comparison[] {
  const { status } = plan;
  const overview = createOverview(status);
  const services = new Set(
    [...status.resourceById.values()].filter(isService).map(({ id }) => facts.serviceOf(id)),
  );
  const rows = overview.resources.filter(({ id }) => services.has(id));
  return [
    ...rows.map(row => ({
      statement: `the row of ${row.id}`,
      contradiction: checkRow(row, overview, facts),
    })),
    ...overview.problems.map(problem => ({
      statement: problem.text,
      contradiction: checkProblem(problem, rows, facts),
    })),
    ...overview.nodes.map(({ name, state }) => ({
      statement: `${name} is ${state}`,
      contradiction: checkNode(name, state, facts),
    })),
    {
      statement: `the cluster has ${overview.cluster.quorate ? '' : 'no '}quorum`,
      contradiction:
        overview.cluster.quorate === facts.isQuorate ? undefined : 'Corosync reports the opposite',
    },
  ];
}

/** The other cells state no role. */
const CELL_ROLES: Readonly<Record<string, string>> = {
  running: 'started',
  unpromoted: 'started',
  promoted: 'promoted',
  empty: 'stopped',
};

function checkRow(
  { id, cells, remark, parent }: ResourceRow,
  { problems, resources }: Overview,
  facts: Facts,
): string | undefined {
  const roles = facts.peers.map(node => ({
    node,
    role: facts.roleOn(id, node),
    cell: cells[node] ?? 'empty',
  }));
  // With `on-fail=ignore`, the cell stays, and a problem reports the failure.
  const hasFailure = problems.some(
    ({ kind, subject }) => kind === 'failed-operation' && facts.serviceOf(subject) === id,
  );
  const wrong = roles.find(
    ({ role, cell }) =>
      role !== 'unknown' && (lookUp(CELL_ROLES, cell) ?? role) !== role && (cell === 'empty' || !hasFailure),
  );
  if (wrong !== undefined)
    return `its cell for ${wrong.node} is ${wrong.cell}, but the service is ${wrong.role}`;
  if (remark !== 'not running') return undefined;
  const subjects = [id, parent, resources.find(row => row.id === parent)?.parent];
  const isReported = problems.some(
    ({ subject, severity }) => severity === 'failed' && subjects.includes(subject),
  );
  return isReported ? undefined : 'the service is stopped, but no problem names it';
}

function checkProblem(
  { kind, subject, text }: Overview['problems'][number],
  rows: readonly ResourceRow[],
  facts: Facts,
): string | undefined {
  const services = rows.filter(({ id, parent }) => id === subject || parent === subject).map(({ id }) => id);
  const findNode = (roles: readonly string[]) =>
    facts.peers.find(node => services.some(service => roles.includes(facts.roleOn(service, node))));
  if (kind === 'not-running' && text.endsWith('running')) {
    const node = findNode(['started', 'promoted']);
    return node && `it is active on ${node}`;
  }
  const isAboutAbsence =
    kind === 'node-offline' ||
    kind === 'node-never-joined' ||
    kind === 'node-unreachable' ||
    text.endsWith(' is lost');
  return isAboutAbsence && facts.peers.includes(subject) ? 'it has joined the DC' : undefined;
}

function checkNode(
  name: string,
  state: Overview['nodes'][number]['state'],
  { peers, members }: Facts,
): string | undefined {
  if (state === 'offline' && peers.includes(name)) return 'it has joined the DC';
  return state === 'online' && !members.includes(name) ? 'it is no member' : undefined;
}
