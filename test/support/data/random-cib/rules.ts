import { type AttributeValues, element, type XmlElement } from '../../../../src/core/xml/element.ts';
import type { RandomSource } from './random-source.ts';

/** Values of the node attribute `site`. */
export const SITES = ['paris', 'rome'] as const;

function generateAttributeExpression(random: RandomSource): XmlElement {
  const id = random.id('expr');
  const [attribute, value] = random.pick([
    ['site', random.pick(SITES)],
    ['#uname', 'node1'],
    ['#kind', random.pick(['cluster', 'remote', 'container'])],
    ['pingd', random.pick(['0', '10', '100'])],
    ['absent', 'anything'],
  ] as const);
  const operation = random.pick(['eq', 'ne', 'defined', 'not_defined', 'lt', 'lte', 'gt', 'gte']);
  const compares = operation !== 'defined' && operation !== 'not_defined';
  return element('expression', {
    id,
    attribute,
    operation,
    value: compares ? value : undefined,
    type: compares
      ? random.maybe(0.2, () => random.pick(['string', 'integer', 'number', 'version']))
      : undefined,
  });
}

function generateDateExpression(random: RandomSource): XmlElement {
  const id = random.id('date');
  const past = random.pick(['2026-05-01', '2026-05-31 12:00:00Z']);
  const future = random.pick(['2026-06-01 06:00:00Z', '2026-12-24']);
  switch (random.below(4)) {
    case 0:
      return element('date_expression', { id, operation: 'gt', start: random.pick([past, future]) });
    case 1:
      return element('date_expression', { id, operation: 'lt', end: random.pick([past, future]) });
    case 2:
      return element('date_expression', { id, operation: 'in_range', start: past, end: future });
    default:
      return element('date_expression', { id, operation: 'date_spec' }, [
        element('date_spec', { id: random.id('spec'), ...dateParts(random) }),
      ]);
  }
}

const dateParts = (random: RandomSource): AttributeValues =>
  random.pick([
    { hours: random.pick(['0', '9-16', '22-23']) },
    { weekdays: random.pick(['1', '1-5', '6-7']) },
    { months: random.pick(['6', '1-5']), monthdays: random.pick(['1', '2-31']) },
    { years: random.pick(['2026', '2027']) },
  ]);

/** A rule: with a `score` for a location constraint, else for a set of attributes. */
export function generateRule(random: RandomSource, attributes: AttributeValues = {}, depth = 0): XmlElement {
  const expressions = random.list(1, 2, () => {
    if (depth === 0 && random.chance(0.15)) return generateRule(random, {}, 1);
    return random.chance(0.25) ? generateDateExpression(random) : generateAttributeExpression(random);
  });
  const operator = random.maybe(0.4, () => random.pick(['and', 'or']));
  return element('rule', { id: random.id('rule'), 'boolean-op': operator, ...attributes }, expressions);
}

/** A rule for `rsc_defaults` or `op_defaults`, which selects resources or operations. */
export function generateDefaultsRule(random: RandomSource, of: 'resource' | 'operation'): XmlElement {
  const expression =
    of === 'resource' || random.chance(0.3)
      ? element('rsc_expression', { id: random.id('expr'), ...agentParts(random) })
      : element('op_expression', {
          id: random.id('expr'),
          name: 'monitor',
          interval: random.maybe(0.4, () => '10s'),
        });
  return element('rule', { id: random.id('rule'), score: 'INFINITY' }, [expression]);
}

const agentParts = (random: RandomSource): AttributeValues =>
  random.pick([
    { class: 'ocf' },
    { class: 'ocf', provider: 'pacemaker' },
    { class: 'ocf', provider: 'pacemaker', type: random.pick(['Dummy', 'Stateful']) },
    { class: 'stonith' },
  ]);
