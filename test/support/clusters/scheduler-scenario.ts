/** For tests of the scheduler: a cluster of the nodes n1 and n2 that runs a configuration in crm syntax, and then has an event. */
import assert from 'node:assert/strict';
import { instant } from '../../../src/core/base/time.ts';
import { emptyCib } from '../../../src/core/cib/empty.ts';
import type { Injections } from '../../../src/core/injection/inject.ts';
import { executeOnPaper } from '../../../src/core/rehearsal/paper-transition.ts';
import { answerLines, describeAnswer } from '../../../src/core/report/explanation/answer.ts';
import { explain, type Question } from '../../../src/core/scheduler/explain/explain.ts';
import { type Schedule, schedule } from '../../../src/core/scheduler/schedule.ts';
import { formatXml } from '../../../src/core/xml/format.ts';
import { parseXml } from '../../../src/core/xml/parse.ts';
import { inject, load } from './paper-cluster.ts';

export interface Scenario {
  /** Statements, separated by `;`. */
  readonly running: string;
  /** Granted from the beginning. */
  readonly tickets?: readonly string[];
  /** Statements that are loaded when the cluster is idle. */
  readonly change?: string;
  readonly event?: Partial<Injections>;
  /** Changes the text of the CIB after the event, for states that no injection creates. */
  readonly edit?: (xml: string) => string;
}

const now = instant(Date.UTC(2026, 0, 1));
const BASE =
  'node 1: n1; node 2: n2; primitive fence stonith:fence_x; location no-fence fence rule -inf: defined #uname';
const TRANSITIONS = 3;

/** Returns the schedule after the change and the event. */
export function runScenario({ running, tickets = [], change = '', event = {}, edit }: Scenario): Schedule {
  let cib = inject(
    load(load(emptyCib(), BASE), running),
    {
      nodesUp: ['n1', 'n2'],
      quorum: true,
      ticketsGranted: tickets,
    },
    now,
  );
  for (let i = 0; i < TRANSITIONS; i += 1) cib = executeOnPaper(schedule({ cib, now }));
  cib = inject(load(cib, change), event, now);
  if (edit === undefined) return schedule({ cib, now });
  const parsed = parseXml(edit(formatXml(cib)));
  assert.ok(parsed.ok);
  return schedule({ cib: parsed.root, now });
}

/** Such as `Move web n1 n2`, sorted and separated by `; `. */
export const listChanges = ({ changes }: Schedule): string =>
  changes
    .filter(({ kind }) => kind !== 'Leave')
    .map(({ kind, subject, from, to, blocked }) =>
      [kind, subject, ...new Set([from, to]), blocked && 'blocked'].filter(Boolean).join(' '),
    )
    .sort()
    .join('; ');

/** Asserts that the graph has these actions, written `web_stop@n1 < web_start@n2`, and that each waits for the one before it. */
export function assertSequence({ graph }: Schedule, sequence: string): void {
  const inputs = new Map(
    graph.synapses.flatMap(({ actions, inputs }) => actions.map(({ id }) => [id, inputs] as const)),
  );
  const actions = graph.synapses.flatMap(synapse => synapse.actions);
  const names = actions.map(
    ({ operationKey, operation, node }) =>
      `${operation === 'stonith' ? operation : operationKey.replace(/_0$/, '')}@${node?.name ?? ''}`,
  );
  const ids = sequence
    .split(' < ')
    .map(name => actions[names.indexOf(name)]?.id ?? assert.fail(`no ${name} in ${names.join(' ')}`));
  for (const [index, id] of ids.slice(1).entries()) {
    const earlier = new Set([id]);
    for (const later of earlier) for (const input of inputs.get(later) ?? []) earlier.add(input.id);
    assert.ok(earlier.has(ids[index] as number), `step ${index + 1} of ${sequence}`);
  }
}

/** The answer of `--why` on one line. A subject with `_` is the key of an action, and `@` adds a node. */
export function explainSubject(result: Schedule, subject: string): string {
  const [name = '', node] = subject.split('@');
  const question: Question = name.includes('_')
    ? { about: 'action', key: name, node }
    : { about: 'resource', resource: name, node };
  const explanations = explain(result, question);
  assert.ok(!('unknown' in explanations), subject);
  return explanations
    .flatMap(explanation => answerLines(describeAnswer(explanation), { scores: false }))
    .map(line => line.trim())
    .join(' ');
}
