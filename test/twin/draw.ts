/**
 * Scenarios from seeds: a configuration of `test/support/data/random-cib`, and everyday steps. To look for new faults, run
 * `npm run twin -- record --release 2.1 drawn-105..150`, and replay these. Record one that differs on 3.0, too: the scheduler follows
 * that release. A change of the generator needs new recordings.
 */

import {
  attribute,
  element,
  idOf,
  walk,
  withAttributes,
  withChildren,
  type XmlElement,
} from '../../src/core/xml/element.ts';
import { formatXml } from '../../src/core/xml/format.ts';
import { generateConstraints } from '../support/data/random-cib/constraints.ts';
import { generateDefaults, generateOptions } from '../support/data/random-cib/options.ts';
import { RandomSource } from '../support/data/random-cib/random-source.ts';
import { type GeneratedResource, generateResources } from '../support/data/random-cib/resources.ts';
import type { Scenario } from './scenario.ts';

const NODES = ['node1', 'node2'];
const STEPS = 4;

/**
 * Settings that are left out: with them, the result depends on the speed of the hosts, needs a watchdog or the fencing of the DC
 * by itself, or differs between the releases of Pacemaker.
 */
const OMITTED_SETTINGS =
  /^(?:failure-timeout|shutdown-lock-limit|priority-fencing-delay|stonith-watchdog-timeout|have-watchdog|remove-after-stop|restart-type)$/;
const PARAMETERS: Readonly<Record<string, string>> = { state: 'setting', fake: 'live' };
/** Monitors must not run between the steps, except those that are to notice a fault. */
const INTERVALS: Readonly<Record<string, string>> = {
  '10s': '1h',
  '11s': '2h',
  '45s': '3h',
  '60s': '1h',
  '1h': '4h',
};

/**
 * With these seeds, a transition leaves work for the next one. Pacemaker computes that after `cluster-recheck-interval`, and this
 * project at once. A short interval lets the comparison check that both do the same.
 */
const RECHECKED_SEEDS: ReadonlySet<number> = new Set([21, 26, 37]);
const RECHECK = element('nvpair', { id: 'recheck', name: 'cluster-recheck-interval', value: '1s' });

export const drawScenarios = (first: number, last: number): readonly Scenario[] =>
  Array.from({ length: last - first + 1 }, (_, index) => drawScenario(first + index));

function drawScenario(seed: number): Scenario {
  const random = new RandomSource(seed);
  const fencing = random.chance(0.3);
  let generated = generateResources(random, { fencing });
  // Bundles and remote nodes need hosts of their own.
  while (generated.remotes.length > 0 || generated.elements.some(({ name }) => name === 'bundle'))
    generated = generateResources(random, { fencing });
  const { resources, elements } = generated;
  const options = generateOptions(random, { fencing });
  const configuration = element('configuration', {}, [
    RECHECKED_SEEDS.has(seed) ? addRecheck(options) : options,
    element(
      'nodes',
      {},
      NODES.map((uname, index) => drawNode(random, index + 1, uname)),
    ),
    element('resources', {}, elements),
    generateConstraints(random, { resources, nodes: NODES, tags: [] }),
    ...generateDefaults(random),
  ]);
  const steps = Array.from({ length: STEPS }, () => drawStep(random, random.pick(resources), configuration));
  return {
    name: `drawn-${seed}`,
    configuration: formatXml(adapt(configuration)),
    steps: steps.join('\n'),
  };
}

function addRecheck(options: XmlElement): XmlElement {
  const [set, ...others] = options.children;
  return withChildren(options, [withChildren(set, [...set.children, RECHECK]), ...others]);
}

const drawNode = (random: RandomSource, id: number, uname: string): XmlElement =>
  element('node', { id, uname }, [
    ...random.attributeSet('instance_attributes', {
      site: random.maybe(0.6, () => random.pick(['paris', 'rome'])),
    }),
    ...random.attributeSet('utilization', { cpu: random.maybe(0.6, () => random.pick(['2', '4'])) }),
  ]);

/** Puts stand-ins in the place of the agents, and removes the rules that depend on the date. */
function adapt(original: XmlElement): XmlElement {
  const read = (name: string) => attribute(original, name) ?? '';
  if (original.name === 'date_expression')
    return element('expression', { id: idOf(original), attribute: '#uname', operation: 'defined' });
  // Since 3.0, `clone-node-max` alone makes a clone unique, and a missing score attribute no longer bans a node.
  const isUnique = original.children.some(child => attribute(child, 'name') === 'globally-unique');
  const isOmitted = (child: XmlElement) => {
    const name = attribute(child, 'name') ?? '';
    return OMITTED_SETTINGS.test(name) || (name === 'clone-node-max' && !isUnique);
  };
  const changes = {
    ...(read('provider') === 'pacemaker' && { provider: 'twin' }),
    ...(/^(?:Dummy|Stateful)$/.test(read('type')) && { type: 'Service' }),
    ...(read('type') === 'fence_dummy' && { type: 'fence_twin' }),
    ...(read('name') in PARAMETERS && { name: PARAMETERS[read('name')] }),
    ...(read('interval') in INTERVALS && {
      interval: INTERVALS[read('interval')],
      'interval-origin': undefined,
    }),
    ...(read('score-attribute') !== '' && { 'score-attribute': undefined, score: '20' }),
    ...(read('on-fail') === 'fence' && { 'on-fail': 'block' }),
    ...(read('loss-policy') === 'fence' && { 'loss-policy': 'stop' }),
  };
  return withChildren(
    withAttributes(original, changes),
    original.children.filter(child => !isOmitted(child)).map(adapt),
  );
}

function drawStep(random: RandomSource, resource: GeneratedResource, configuration: XmlElement): string {
  const { id, primitives, promotable } = resource;
  const primitive = random.pick(primitives);
  const node = random.pick(NODES);
  const setMeta = (name: string, ...values: readonly string[]) =>
    `crm_resource --resource ${random.pick([id, primitive])} --meta --set-parameter ${name} --parameter-value ${random.pick(values)}`;
  const setParameter = (name: string) =>
    `crm_resource --resource ${primitive} --set-parameter ${name} --parameter-value ${random.below(1000)}`;
  const tickets = [...walk(configuration)].flatMap(constraint => attribute(constraint, 'ticket') ?? []);
  return random.pick([
    setParameter('setting'),
    setParameter('live'),
    setMeta('target-role', 'Stopped', 'Started'),
    setMeta('is-managed', 'true', 'false'),
    setMeta('maintenance', 'true', 'false'),
    `crm_resource --ban --resource ${id} --node ${node}`,
    `crm_resource --move --resource ${id} --node ${node}`,
    `crm_resource --refresh --resource ${id}`,
    `@fail ${node} ${primitive} probe 1\n+ crm_resource --refresh --resource ${id} --node ${node}`,
    `@fail ${node} ${primitive} start 1\n+ ${setParameter('setting')}\n@repair\n+ crm_resource --cleanup`,
    `@crash ${node} ${primitive} unnoticed\n+ crm_resource --refresh --node ${node}`,
    `crm_standby --node ${node} --update on\ncrm_standby --node ${node} --update off`,
    `crm_attribute --node ${node} --name site --update ${random.pick(['paris', 'rome'])}`,
    `attrd_updater --node ${node} --name pingd --update ${random.pick([0, 10, 100])}`,
    '@stop node2\n@start node2',
    `@delete ${id}`,
    ...tickets.map(ticket => `crm_ticket --ticket ${ticket} --grant --force`),
    ...(promotable ? [`crm_attribute --promotion=${primitive} --node node2 --update 60`] : []),
  ]);
}
