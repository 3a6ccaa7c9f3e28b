/** `--why` and `--why-action`: print Pacemaker's reasons and, below them, an explanation of the scheduler's plan. */

import { listHiddenTroubles } from '../../core/health/service-problems.ts';
import { isBeforeJoin } from '../../core/health/service-states.ts';
import { decodeEvents } from '../../core/messages/recorder.ts';
import type { ExitCode } from '../../core/model/exit-code.ts';
import { RemedySearch } from '../../core/rehearsal/find-remedy.ts';
import { answerLines, describeAnswer } from '../../core/report/explanation/answer.ts';
import {
  formatLastEvents,
  listAwaitedNodes,
  listInvolvedIds,
} from '../../core/report/explanation/last-events.ts';
import { getActiveNodes } from '../../core/report/status/resource-properties.ts';
import { explain } from '../../core/scheduler/explain/explain.ts';
import { type Schedule, type ScheduleInput, schedule } from '../../core/scheduler/schedule.ts';
import type { NodeStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { getServiceId } from '../../core/status/healing-settings.ts';
import { element } from '../../core/xml/element.ts';
import { printAnswers } from '../shared/explanation.ts';
import { checkResource } from './checks.ts';
import { type CommandContext, getSelectedNode, getSelectedResource } from './context.ts';
import { findDoubt, findReservation } from './reservations.ts';

export async function explainResources(context: CommandContext): Promise<ExitCode> {
  const { status, values, report } = context;
  const node = getSelectedNode(context);
  if (report.format === 'json') {
    const { id } = getSelectedResource(context);
    printAnswers(
      getScheduleInput(context),
      { about: 'resource', resource: id, node: node?.name },
      { report, scores: false },
    );
    return 'ok';
  }
  const plan = report.format === 'text' ? schedule(getScheduleInput(context)) : undefined;
  const resources = values.resource === undefined ? status.resources : [getSelectedResource(context)];
  const results = resources.map(resource => {
    const result = printCheck(context, resource, node);
    const trouble = plan && listHiddenTroubles(status).find(({ id }) => id === getServiceId(resource));
    if (trouble !== undefined) report.line(`  ${trouble.text}`);
    if (plan !== undefined) printExplanations(context, plan, { resource: resource.id, node: node?.name });
    return result;
  });
  if (plan !== undefined && values.resource !== undefined) await printLastEvents(context, plan);
  const [firstResult] = results;
  if (values.resource !== undefined && firstResult !== undefined) {
    const { running, checkElement } = firstResult;
    const attributes = node === undefined ? { running } : running ? { running_on: node.name } : {};
    report.xml(element('reason', attributes, [checkElement]));
    return 'ok';
  }
  const resourceElements = results.map(({ id, running, checkElement }) =>
    element('resource', { id, running, host: node?.name }, [checkElement]),
  );
  report.xml(element('reason', {}, [element('resources', {}, resourceElements)]));
  return 'ok';
}

/** Prints the explanation for each part of a resource. Suggests changes only for a selected resource. */
function printExplanations(
  context: CommandContext,
  plan: Schedule,
  subject: { readonly resource: string; readonly node: string | undefined },
): void {
  // The plan takes each node for lost, and the advice would be to confirm the fencing of running hosts.
  if (isBeforeJoin(plan.status) && plan.status.nodes.some(({ unclean }) => unclean)) {
    context.report.line(
      '  No node has joined a DC yet, so there is no plan. The election can take the time dc-deadtime.',
    );
    return;
  }
  const question = { about: 'resource', ...subject } as const;
  const explanations = explain(plan, question);
  if ('unknown' in explanations) return;
  const isSelected = context.values.resource !== undefined;
  const search = isSelected ? new RemedySearch(getScheduleInput(context), plan) : undefined;
  for (const explanation of explanations) {
    for (const line of answerLines(describeAnswer(explanation, search?.advise(explanation)), {
      scores: false,
    }))
      context.report.line(`  ${line}`);
  }
}

/** Prints the last events of a service that is down. A file and a user with few rights have no record of events. */
async function printLastEvents(context: CommandContext, plan: Schedule): Promise<void> {
  const explanations = explain(plan, { about: 'resource', resource: getSelectedResource(context).id });
  if ('unknown' in explanations) return;
  const [ids, nodes] = [listInvolvedIds(plan.status, explanations), listAwaitedNodes(explanations)];
  if (ids.size === 0 && nodes.length === 0) return;
  const reply = await context.session.request({ kind: 'events', operation: 'query' });
  for (const line of formatLastEvents(reply.ok ? decodeEvents(reply.output) : [], ids, plan.status, nodes))
    context.report.line(`  ${line}`);
}

export function explainAction(context: CommandContext): ExitCode {
  const { values, report } = context;
  const question = {
    about: 'action',
    key: values['why-action'] ?? '',
    node: getSelectedNode(context)?.name,
  } as const;
  printAnswers(getScheduleInput(context), question, { report, scores: false });
  return 'ok';
}

const getScheduleInput = ({ cib, status }: CommandContext): ScheduleInput => ({
  cib,
  now: status.now,
  timeZone: status.timeZone,
});

/** Prints the reasons that Pacemaker's `crm_resource --why` reports. */
function printCheck(
  { report, status }: CommandContext,
  resource: ResourceStatus,
  node: NodeStatus | undefined,
) {
  const activeNodes = getActiveNodes(resource);
  const running = node === undefined ? activeNodes.length > 0 : activeNodes.includes(node);
  const nodeText = node === undefined ? '' : ` on host ${node.name}`;
  report.line(`Resource ${resource.id} is ${running ? '' : 'not '}running${nodeText}`);
  const { lines, xml } = checkResource(status, resource, node);
  const reservation = running
    ? findReservation(status, resource, node ? [node] : activeNodes)
    : findDoubt(status, resource);
  if (reservation !== undefined) report.line(`  but ${reservation}`);
  for (const line of lines) report.line(line);
  return { id: resource.id, running, checkElement: xml };
}
