import { findNodeState } from '../../core/cib/node-state.ts';
import { schedule } from '../../core/scheduler/schedule.ts';
import { beginTransition, selectActions } from '../../core/transition/active-transition.ts';
import type { TransitionGraph } from '../../core/transition/graph.ts';
import { attribute, withAttribute, withChildren, type XmlElement } from '../../core/xml/element.ts';
import type { SimNode } from '../world/node.ts';
import type { World } from '../world/world.ts';
import { findPlannedActions } from './settled.ts';

/**
 * Returns the reasons why the cluster has not yet recovered from a node whose daemons do not work. It has recovered when
 * that node runs nothing, and the other nodes run all that they would run if it were switched off.
 */
export function findRecoveryProblems(world: World, brokenNode: SimNode): readonly string[] {
  const { name } = brokenNode.member;
  const isRefused = world.nodes.some(
    node => node !== brokenNode && node.supervisor?.process.state.cib.agreement.kind === 'refused',
  );
  if (isRefused && world.settings.faults['add-foreign-host'] !== undefined) {
    world.verdicts.excuse('foreign-cib');
    return [];
  }
  if (world.truth.isAnythingActiveOn(name)) return [`services are still active on ${name}`];
  const dc = world.nodes.find(
    node => node !== brokenNode && node.supervisor?.process.state.controller.dcState !== undefined,
  );
  const cib = dc?.supervisor?.process.state.cib.cib;
  if (dc === undefined || cib === undefined) return ['no other node is the DC'];
  const state = findNodeState(cib, name);
  if (state === undefined || attribute(state, 'expected') !== 'down')
    return [`${name} is not recorded as down`];
  // A node that has just booted blocks all starts, so that the graph would be empty.
  const switchedOff = withAttribute(withAttribute(state, 'in_ccm', 'false'), 'crmd', 'offline');
  const replaceState = (section: XmlElement) =>
    section.children.includes(state)
      ? withChildren(section, section.children.with(section.children.indexOf(state), switchedOff))
      : section;
  const { graph, status } = schedule({
    cib: withChildren(cib, cib.children.map(replaceState)),
    now: dc.clock(),
  });
  const offline = status.nodes.filter(
    node => node.kind === 'cluster' && node.name !== name && (!node.online || node.unclean),
  );
  const problems = offline.map(node => `${node.name} is not online`);
  if (!isBlocked(graph)) return [...problems, ...findPlannedActions(graph)];
  world.verdicts.excuse('blocked-start');
  return problems;
}

/** The graph lacks an action that only promotions and monitors wait for, and nothing but notifications can run. */
function isBlocked(graph: TransitionGraph): boolean {
  const { actions } = selectActions(beginTransition(graph), { batch: 0, hasRoom: () => true });
  const ids = new Set(graph.synapses.flatMap(({ actions }) => actions.map(({ id }) => id)));
  const waiting = graph.synapses.flatMap(({ inputs, actions }) =>
    inputs.some(({ id }) => !ids.has(id)) ? actions : [],
  );
  return (
    waiting.length > 0 &&
    waiting.every(({ operation }) => operation === 'promote' || operation === 'monitor') &&
    actions.every(({ operation }) => operation === 'notify')
  );
}
