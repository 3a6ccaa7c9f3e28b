/** Compares the plan before each step of a scenario with the calls of the agents after it. */
import { instant } from '../../../src/core/base/time.ts';
import { listRows } from '../../../src/core/health/rows.ts';
import { NO_INJECTIONS } from '../../../src/core/injection/inject.ts';
import { stripInstanceNumber } from '../../../src/core/model/names.ts';
import { injectChanges } from '../../../src/core/rehearsal/simulate.ts';
import { isChanging } from '../../../src/core/rehearsal/timeline.ts';
import { setClusterOption } from '../../../src/core/scheduler/explain/edit-parts.ts';
import type { ScheduleInput } from '../../../src/core/scheduler/schedule.ts';
import { readClusterStatus } from '../../../src/core/status/read-cluster-status.ts';
import { attribute, idOf, walk, type XmlElement } from '../../../src/core/xml/element.ts';
import { createPlan, type Plan } from '../../../src/planning/plan.ts';
import type { Call, Observation } from '../cluster.ts';
import { createFirstCib, parseDocument } from '../configuration.ts';
import { listHosts, listSteps, type Scenario } from '../scenario.ts';
import { type PlannedStep, translateStep } from './planned-step.ts';

/** `agents decide`: the plan differs only for services that it lists as not certain. */
export interface PlanVerdict {
  readonly kind: 'right' | 'agents decide' | 'wrong' | 'no plan' | 'no change' | 'disturbed';
  readonly text?: string;
}

/** The CIB after each step, a moment after its last result. */
export const readInputs = (observations: readonly Observation[]): readonly (ScheduleInput | undefined)[] =>
  observations.map(({ cib: text }) => {
    const cib = parseDocument(text);
    const times = [...text.matchAll(/ (?:last-rc-change|in_ccm)="(\d+)"/g)].map(([, time]) => Number(time));
    return cib && { cib, now: instant((Math.max(0, ...times) + 1) * 1000) };
  });

export async function judgePlans(
  scenario: Scenario,
  observations: readonly Observation[],
  inputs = readInputs(observations),
): Promise<readonly PlanVerdict[]> {
  const verdicts: PlanVerdict[] = [];
  for (const [index, step] of listSteps(scenario).entries()) {
    const input = index === 0 ? createFirstInput(scenario, inputs[0]) : inputs[index - 1];
    const planned = input && (await translateStep(scenario, step, input, observations[index]));
    const verdict = planned && judgeStep(input, planned, observations[index]);
    const text = verdict?.text && `${scenario.name}/${index}: ${step.title}\n${verdict.text}`;
    verdicts.push({ kind: verdict?.kind ?? 'no plan', text });
  }
  return verdicts;
}

function createFirstInput(scenario: Scenario, next: ScheduleInput | undefined): ScheduleInput | undefined {
  if (scenario.isStopped || /PCMK_node_start_state/.test(scenario.settings ?? '') || next === undefined)
    return undefined;
  const { now } = next;
  const cib = setClusterOption(createFirstCib(scenario), 'cluster-name', 'twin');
  const injections = { ...NO_INJECTIONS, quorum: true, nodesUp: listHosts(scenario).members };
  return {
    cib: injectChanges(readClusterStatus({ cib, now }), { cib, injections, currentTime: now }).cib,
    now,
  };
}

function judgeStep(
  input: ScheduleInput,
  planned: PlannedStep,
  { calls, cib: after }: Observation,
): PlanVerdict {
  const { cib, steps, ...assumptions } = planned;
  const hasAssumptions = Object.values(assumptions).flat().length > 0;
  if (cib === input.cib && steps.length === 0 && !hasAssumptions) return { kind: 'no change' };
  // A missing agent fails without a call.
  if (isDisturbed(input, planned, calls) || after.includes(' op-status="7"')) return { kind: 'disturbed' };
  const plan = createPlan(input, cib, { steps, deletesAtOnce: true, ...(hasAssumptions && { assumptions }) });
  // The shell and the page refuse such a change.
  if (plan.problems.length > 0) return { kind: 'no plan' };
  const differences = listDifferences(plan, calls, listStandInResources([input.cib, cib]));
  const uncertain = plan.uncertainties.flatMap(({ resource, followers }) => [
    ...[...walk(cib)].filter(part => idOf(part) === resource).flatMap(part => [...walk(part)].map(idOf)),
    ...followers,
  ]);
  const wrong = differences.filter(text => !uncertain.includes(stripInstanceNumber(text.split(' ')[0])));
  if (wrong.length > 0) return { kind: 'wrong', text: wrong.map(text => `  ${text}`).join('\n') };
  return { kind: differences.length > 0 ? 'agents decide' : 'right' };
}

/** A plan assumes that actions succeed, and that the services are in the state that the CIB has. */
function isDisturbed(
  input: ScheduleInput,
  { failedResources }: PlannedStep,
  calls: readonly Call[],
): boolean {
  const rows = listRows(readClusterStatus(input));
  return calls.some(({ kind, subject, node, action, result = '', environment }, index) => {
    if (kind === 'alert' || result === '0') return action === 'probe' && !isExpected();
    if (action === 'probe') return !/^[78]$/.test(result) || !isExpected();
    if (action !== 'monitor') return true;
    const expected = { Promoted: '8', Master: '8', Stopped: '7' }[environment.OCF_RESKEY_CRM_meta_role ?? ''];
    return result !== expected && !failedResources.includes(subject);

    function isExpected(): boolean {
      const isChanged = calls.slice(0, index).some(call => call.node === node && call.subject === subject);
      const cell = rows.find(({ id }) => id === subject)?.cells[node];
      const isKnown = cell !== undefined && cell !== 'unknown';
      return isChanged || result === (isKnown ? (cell === 'promoted' ? '8' : '0') : '7');
    }
  });
}

/** The start of a fence device or of a remote connection is no call of a resource agent. */
const listStandInResources = (cibs: readonly XmlElement[]): ReadonlySet<string | undefined> =>
  new Set(
    cibs
      .flatMap(cib => [...walk(cib)])
      .filter(part => part.name === 'primitive' || part.name === 'lrm_resource')
      .filter(part => attribute(part, 'provider') === 'twin' || attribute(part, 'template') !== undefined)
      .map(part => stripInstanceNumber(idOf(part) ?? '')),
  );

/** Each text begins with the resource. Both the actions and the sentences of the plan are compared. */
function listDifferences(plan: Plan, calls: readonly Call[], resources: ReadonlySet<string | undefined>) {
  const format = (resource: string, operation: string, node: string) =>
    `${resource} ${operation.replace('reload-agent', 'reload')} on ${node}`;
  const changes = calls.filter(
    ({ kind, action }) => kind === 'resource' && isChanging({ operation: action }),
  );
  const compare = (planned: readonly string[], done: readonly string[]) =>
    [
      ...[...new Set(planned).difference(new Set(done))].map(text => `${text}: planned, but not done`),
      ...[...new Set(done).difference(new Set(planned))].map(text => `${text}: done, but not planned`),
    ].filter(text => resources.has(stripInstanceNumber(text.split(' ')[0])));
  return [
    ...compare(
      plan.actions
        .filter(isChanging)
        .map(({ resource, operation, node }) => format(resource, operation, node)),
      changes.map(({ subject, action, node }) => format(subject, action, node)),
    ),
    ...compare(
      plan.effects
        .filter(({ text }) => !text.endsWith('but cannot now'))
        .map(({ subject }) => `${stripInstanceNumber(subject)} in a sentence`),
      changes.map(({ subject }) => `${stripInstanceNumber(subject)} in a sentence`),
    ),
  ];
}
