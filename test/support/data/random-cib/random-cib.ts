/**
 * Generates a CIB with a status section from a seed, for tests of the scheduler. It uses most features of the schema,
 * each so rarely that most documents stay small enough to understand.
 */

import { instant } from '../../../../src/core/base/time.ts';
import { sectionOf } from '../../../../src/core/cib/sections.ts';
import { executeGraph } from '../../../../src/core/injection/execute.ts';
import { getAllIds } from '../../../../src/core/report/status/resource-properties.ts';
import { type Schedule, schedule } from '../../../../src/core/scheduler/schedule.ts';
import { element, withAttribute, withChildren, type XmlElement } from '../../../../src/core/xml/element.ts';
import { generateConstraints } from './constraints.ts';
import { editConfiguration } from './edits.ts';
import { CURRENT_TIME, LAST_CHANGE } from './history.ts';
import { generateDefaults, generateOptions } from './options.ts';
import { RandomSource } from './random-source.ts';
import { type GeneratedResources, generateResources } from './resources.ts';
import { SITES } from './rules.ts';
import { changeNodeState, generateNodeState, generateTicketStates, type NodeIdentity } from './status.ts';

export function generateCib(seed: number): XmlElement {
  const random = new RandomSource(seed);
  const fencing = random.chance(0.75);
  const generated = generateResources(random, { fencing });
  const nodes = Array.from({ length: random.pick([1, 2, 2, 3, 3, 3, 4, 5]) }, (_, index) => ({
    id: String(index + 1),
    name: `node${index + 1}`,
  }));
  let cib = generateDocument(random, { generated, fencing, nodes });
  for (let rounds = random.pick([0, 0, 1, 2, 3]); rounds > 0; rounds -= 1) {
    cib = changeStatus(random, executePlan(cib, schedulePlan(cib)).cib, generated);
    if (random.chance(0.2)) cib = editConfiguration(random, cib);
  }
  return cib;
}

interface Parts {
  readonly generated: GeneratedResources;
  readonly fencing: boolean;
  readonly nodes: readonly NodeIdentity[];
}

function generateDocument(random: RandomSource, { generated, fencing, nodes }: Parts): XmlElement {
  const { resources, elements, remotes } = generated;
  const tags =
    resources.length > 1 ? random.list(0, random.below(10) === 0 ? 1 : 0, () => random.id('tag')) : [];
  const tagged = tags.map(id =>
    element(
      'tag',
      { id },
      random.subset(resources).map(({ id }) => element('obj_ref', { id })),
    ),
  );
  const names = [...nodes.map(({ name }) => name), ...remotes];
  const configuration = element('configuration', {}, [
    generateOptions(random, { fencing }),
    element(
      'nodes',
      {},
      nodes.map(node => generateNode(random, node)),
    ),
    element('resources', {}, elements),
    generateConstraints(random, { resources, nodes: names, tags }),
    ...(random.chance(0.08) && fencing ? [generateTopology(random, names)] : []),
    ...generateDefaults(random),
    ...(tagged.length > 0 ? [element('tags', {}, tagged)] : []),
  ]);
  const states = nodes.map(node => changeNodeState(random, generateNodeState(random, node), generated));
  return element(
    'cib',
    {
      'validate-with': 'pacemaker-3.9',
      crm_feature_set: '3.16.1',
      admin_epoch: 0,
      epoch: 1,
      num_updates: 0,
      'have-quorum': random.chance(0.9) ? 1 : 0,
      'dc-uuid': '1',
      'execution-date': CURRENT_TIME,
    },
    [configuration, element('status', {}, [...states, ...generateTicketStates(random)])],
  );
}

const generateNode = (random: RandomSource, { id, name }: NodeIdentity): XmlElement =>
  element('node', { id, uname: name }, [
    ...random.attributeSet('instance_attributes', {
      site: random.maybe(0.5, () => random.pick(SITES)),
      standby: random.maybe(0.04, () => 'on'),
      maintenance: random.maybe(0.03, () => 'true'),
    }),
    ...random.attributeSet('utilization', { cpu: random.maybe(0.4, () => random.pick(['1', '2', '4'])) }),
  ]);

function generateTopology(random: RandomSource, nodes: readonly string[]): XmlElement {
  const levels = random.list(1, 2, () =>
    element('fencing-level', {
      id: random.id('level'),
      target: random.pick(nodes),
      index: random.pick([1, 2]),
      devices: 'fence1',
    }),
  );
  return element('fencing-topology', {}, levels);
}

export const schedulePlan = (cib: XmlElement): Schedule =>
  schedule({ cib, now: instant(CURRENT_TIME * 1000) });

/** Simulates a transition without failures. */
export function executePlan(cib: XmlElement, { graph, status }: Schedule): ReturnType<typeof executeGraph> {
  const names = getAllIds(status.resources);
  const now = instant(LAST_CHANGE * 1000);
  return executeGraph({ graph, cib, now, failures: [], isResource: id => names.has(id) });
}

function changeStatus(random: RandomSource, cib: XmlElement, generated: GeneratedResources): XmlElement {
  const status = sectionOf(cib, 'status');
  if (status === undefined) return cib;
  const changed = status.children.map(child =>
    child.name === 'node_state' ? changeNodeState(random, child, generated) : child,
  );
  const children = cib.children.map(child => (child === status ? withChildren(status, changed) : child));
  const quorate = withAttribute(cib, 'have-quorum', random.chance(0.92) ? '1' : '0');
  return withChildren(quorate, children);
}
