import type { SimulationRun } from '../../core/rehearsal/simulate.ts';
import { isUtilizationLine } from '../../core/report/simulation/scores-text.ts';
import {
  changeElements,
  executedElement,
  modificationsElement,
  scoreElement,
} from '../../core/report/simulation/simulation-xml.ts';
import { failuresElement } from '../../core/report/status/failures.ts';
import { attributesElement } from '../../core/report/status/node-attributes.ts';
import { nodeElement } from '../../core/report/status/node-xml.ts';
import { historyElements } from '../../core/report/status/operation-history.ts';
import { resourceElements } from '../../core/report/status/resource-xml.ts';
import { PLAIN_VIEW } from '../../core/report/status/view.ts';
import type { Schedule } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { element, type XmlElement } from '../../core/xml/element.ts';
import type { SimulationView } from './text.ts';

/** The XML output of `crm_simulate`: the elements in `pacemaker-result`. `--quiet` only shortens text. */
export function simulationElements(run: SimulationRun, view: SimulationView): readonly XmlElement[] {
  const { injection, schedule, execution, after } = run;
  return [
    statusElement('cluster_status', run.before, view),
    ...(injection === undefined ? [] : [modificationsElement(injection.steps)]),
    ...(schedule === undefined ? [] : scoreElements(schedule, view)),
    ...(schedule === undefined ? [] : [element('actions', {}, schedule.changes.flatMap(changeElements))]),
    ...(execution === undefined ? [] : [element('transition', {}, execution.steps.flatMap(executedElement))]),
    ...(after === undefined ? [] : [statusElement('revised_cluster_status', after, view)]),
  ];
}

function statusElement(
  name: string,
  status: ClusterStatus,
  { attributes, failCounts }: SimulationView,
): XmlElement {
  const view = { ...PLAIN_VIEW, inactive: true };
  const resources = resourceElements(status.resources, { pending: name === 'cluster_status' });
  return element(name, {}, [
    element(
      'nodes',
      {},
      status.nodes.map(node => nodeElement(status, node)),
    ),
    ...(resources.length === 0 ? [] : [element('resources', {}, resources)]),
    ...(attributes ? attributesElement(status, view) : []),
    // The output schema does not allow a node history in the revised status.
    ...(failCounts && name === 'cluster_status' ? historyElements(status, view, { operations: false }) : []),
    ...(failCounts ? failuresElement(status, view) : []),
  ]);
}

function scoreElements(
  schedule: Schedule,
  { scores: withScores, utilization }: SimulationView,
): readonly XmlElement[] {
  if (!withScores && !utilization) return [];
  const name = withScores ? (utilization ? 'allocations_utilizations' : 'allocations') : 'utilizations';
  const shown = schedule.scores.filter(line => (isUtilizationLine(line) ? utilization : withScores));
  return [element(name, {}, shown.map(scoreElement))];
}
