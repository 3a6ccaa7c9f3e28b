/** The paragraphs of docs/reference/problems.md. */
import type { ProblemRow } from '../../src/core/health/problem-row.ts';
import { PROBLEM_KINDS, PROBLEM_TABLE, type ProblemKind } from '../../src/core/health/problem-table.ts';
import { formatBullets, formatTable } from './markdown.ts';

function formatWarning({ warns, severities }: ProblemRow): string {
  if (warns === 'yes') return '';
  if (severities.includes('failed')) return ' *Warns* only if `failed`.';
  return severities.includes('attention') ? ' *No warning.*' : '';
}

function formatAlert({ alerts }: ProblemRow): string {
  if ('no' in alerts) return '';

  const { afterSeconds, only } = alerts;
  const delay = afterSeconds < 120 ? `${afterSeconds} s` : `${afterSeconds / 60} min`;
  return ` *Alerts* ${afterSeconds === 0 ? 'at once' : `after ${delay}`}${only === undefined ? '' : `, for ${only}`}.`;
}

function formatKind(kind: ProblemKind): string {
  const row = PROBLEM_TABLE[kind];
  const heading = `**[\`${kind}\`](../${row.page})** (${row.severities.join('; ')})`;
  return `${heading}: ${row.meaning}${formatWarning(row)}${formatAlert(row)}`;
}

const SEVERITIES = formatTable(
  ['severity', 'meaning', '`crm_mon -s`', '`/health/cluster`'],
  [
    ['`failed`', 'A service or a protection of data is missing.', '`CLUSTER WARN`', '503'],
    ['`attention`', 'The services run, but you should act.', '`CLUSTER WARN` for a kind that warns', '200'],
    ['`note`', 'Something is easily forgotten.', '`CLUSTER OK`', '200'],
  ],
);

const NEXT_FAILURE = [
  '## The next failure',
  'The health rehearses the loss of each node: it runs the scheduler on a copy of the CIB, with the votes of the running Corosync. It rehearses nothing without quorum, or while a node waits for its fencing.',
  'No agent runs in a rehearsal. Each fencing is taken to succeed. So is each start, unless the check of that node has found an obstacle. A new replica is taken to get a promotion score.',
];

const UNSAFE_SETTINGS = [
  '## Unsafe settings',
  formatBullets([
    '`no-quorum-policy=ignore`, with more than two nodes',
    '`startup-fencing=false`',
    '`fencing-watchdog-timeout` together with `fence_sbd`',
    '`on-fail=ignore` for a stop or a demotion, except for a gate',
    '`requires=quorum` or `nothing` for a service that may run only once; not for the address of the recipe `stateless`, if only one partition can have quorum',
    '`resource-discovery=never` on a node where the resource may run',
    '`ocf:pacemaker:PostgreSQL`, `MariaDB` or `Redis` outside an anonymous clone with `promotable=true`, `notify=true` and one primary',
    'a clone of `IPaddr2` with `unique_clone_address`, but without `globally-unique=true`',
    'different values for the older and the newer name of one option',
    'a preference for the gateway that does not outweigh the stickiness',
    'a clone that is [ordered after a group on a guest](../concepts/safety.md#known-limits)',
    'with `sbd` and no disk: a `fencing-watchdog-timeout` within the sum of the watchdog timeout, `sync_timeout` of the quorum device, and 4 s',
    'with `sbd` and no disk: a watchdog timeout within `sync_timeout`',
    'a `sync_timeout` within 1.2 times the `timeout` of the quorum device',
    '`totem.consensus` within the token timeout, with three nodes or more',
  ]),
  'The last four use the times that each node has stored with its latest check.',
];

const FAILOVER_TIMES = [
  '## Failover times',
  '`crm cluster health` predicts two times for each service. The usual one adds the time in which Corosync and a quorum device notice the loss, `transition-delay`, the wait for the watchdog of a node without a fence device, and the last durations of the starts. The worst one counts the whole timeout of each step, and one attempt of the slowest fence device or level.',
  'The command also warns of timeouts that do not fit together, without a change of its exit status:',
  formatBullets([
    '`totem.consensus` below 1.2 times the token timeout, with three nodes or more',
    '`fencing-watchdog-timeout` below twice the watchdog timeout of `sbd`',
    '`msgwait` of `sbd` within the watchdog timeout, or a fencing timeout within `msgwait`',
    'a `priority-fencing-delay` within the delay of a device',
  ]),
];

export const listProblemParagraphs = (): readonly string[] => [
  '# Problems',
  '`crm cluster health`, `crm_mon`, the page, the API and the metrics share one list of problems. [Health](../operating/health.md) shows how to use it. Each problem has a *kind*, which scripts can match, and a *severity*:',
  SEVERITIES,
  'The cluster is *well* if no problem has the severity `failed`. A requested state, such as `target-role=Stopped`, is no problem. But a resource that depends on a stopped one is: stop it, too. A problem that you have accepted is a `note`.',
  '## Kinds',
  'Each kind links to its guide. It *warns* in the line of `crm_mon -s` unless its entry says otherwise. It *alerts*, by the [agents with `incidents=true`](../operating/monitoring.md#alerts), only if its entry says so. A `note` does neither. A failed operation, a lost node and a fencing have the alert of their incident.',
  ...PROBLEM_KINDS.toSorted().map(formatKind),
  ...NEXT_FAILURE,
  ...UNSAFE_SETTINGS,
  ...FAILOVER_TIMES,
];
