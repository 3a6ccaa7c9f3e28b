import { unreachable } from '../../base/assert.ts';
import type { ExecutedStep } from '../../injection/execute.ts';
import type { AttributeStep, InjectionStep } from '../../injection/inject.ts';
import { formatScore } from '../../model/score.ts';
import type { Amounts, Change, ScoreLine } from '../../scheduler/plan.ts';
import { element, type XmlElement } from '../../xml/element.ts';
import { formatChangedNode, formatNodeTask } from './change-text.ts';
import { ASSIGN_FUNCTIONS, ASSIGN_RESOURCE, CAPACITY_LABELS, sortAmounts } from './scores-text.ts';

function injectionElement(step: InjectionStep): readonly XmlElement[] {
  switch (step.kind) {
    case 'quorum':
    case 'watchdog':
    case 'rejected':
      return [];
    case 'node-up':
      return [element('modify_node', { action: 'Online', node: step.node })];
    case 'node-down':
      return [element('modify_node', { action: 'Offline', node: step.node })];
    case 'node-failed':
      return [element('modify_node', { action: 'Failing', node: step.node })];
    case 'grant':
      return [element('modify_ticket', { action: 'Granting', ticket: step.ticket })];
    case 'revoke':
      return [element('modify_ticket', { action: 'Revoking', ticket: step.ticket })];
    case 'standby':
      return [element('modify_ticket', { action: 'Standby', ticket: step.ticket })];
    case 'activate':
      return [element('modify_ticket', { action: 'Activating', ticket: step.ticket })];
    case 'operation':
      return [element('inject_spec', { spec: step.specification })];
    case 'attribute':
      return [attributeElement(step)];
    default:
      return unreachable(step);
  }
}

export function modificationsElement(steps: readonly InjectionStep[]): XmlElement {
  const quorum = steps.find(step => step.kind === 'quorum');
  const watchdog = steps.find(step => step.kind === 'watchdog');
  return element(
    'modifications',
    { quorum: quorum?.quorate, watchdog: watchdog?.isPresent },
    steps.flatMap(injectionElement),
  );
}

const attributeElement = ({ name, value, nodeId }: AttributeStep): XmlElement =>
  element('inject_attr', { name, value, node_path: '/node_state', cib_node: nodeId });

export function executedElement(step: ExecutedStep): readonly XmlElement[] {
  switch (step.kind) {
    case 'pseudo':
      return [element('pseudo_action', { task: step.key, node: step.node })];
    case 'resource':
      return [
        element('rsc_action', {
          resource: step.resource,
          op: step.operation,
          node: step.node,
          interval: step.interval === 0 ? undefined : step.interval,
        }),
      ];
    case 'cluster':
      return [element('cluster_action', { task: step.operation, node: step.node, id: step.resource })];
    case 'fencing':
      return [element('fencing_action', { target: step.node, op: step.action })];
    case 'attribute':
    case 'injected-failure':
      return [];
    default:
      return unreachable(step);
  }
}

/** Empty for a change of a node without a reason, which the schema does not allow. */
export function changeElements(change: Change): readonly XmlElement[] {
  const { kind, subject, resource, reason, blocked } = change;
  if (resource !== undefined) {
    return [
      element('rsc_action', {
        action: kind.toLowerCase(),
        resource: subject,
        ...placementAttributes(change),
        reason,
        blocked: blocked ? true : undefined,
      }),
    ];
  }
  if (reason === undefined) return [];
  return [element('node_action', { task: formatNodeTask(change), node: formatChangedNode(change), reason })];
}

/** The old and the new node and role. The schema allows roles only for promotable instances and role changes. */
function placementAttributes({
  from,
  to,
  fromRole,
  toRole,
}: Change): Readonly<Record<string, string | undefined>> {
  const promotable = fromRole === 'Promoted' || fromRole === 'Unpromoted' || toRole === 'Promoted';
  const role = promotable ? fromRole : undefined;
  if (from === undefined) return promotable ? { role, 'next-role': toRole, dest: to } : { node: to };
  if (to === undefined) return { role, node: from };
  const dest = to === from ? undefined : to;
  if (fromRole === toRole) return dest === undefined ? { role, source: from } : { source: from, dest, role };
  if (dest === undefined) return { role: fromRole, 'next-role': toRole, source: from };
  return { role: fromRole, source: from, 'next-role': toRole, dest };
}

export function scoreElement(line: ScoreLine): XmlElement {
  switch (line.kind) {
    case 'assignment':
      return element('node_weight', {
        function: ASSIGN_FUNCTIONS[line.by],
        node: line.node,
        score: formatScore(line.score),
        id: line.resource,
      });
    case 'promotion':
      return element('promotion_score', {
        id: line.resource,
        score: formatScore(line.score),
        node: line.node,
      });
    case 'capacity':
      return element(
        'capacity',
        { node: line.node, comment: CAPACITY_LABELS[line.when] },
        amountElements(line.amounts),
      );
    case 'utilization':
      return element(
        'utilization',
        { resource: line.resource, node: line.node, function: ASSIGN_RESOURCE },
        amountElements(line.amounts),
      );
  }
}

const amountElements = (amounts: Amounts): readonly XmlElement[] =>
  sortAmounts(amounts).map(([name, amount]) => element(name, {}, [], amount));
