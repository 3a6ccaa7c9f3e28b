import { type AttributeValues, element, type XmlElement } from '../../../../src/core/xml/element.ts';
import type { RandomSource } from './random-source.ts';
import type { GeneratedResource } from './resources.ts';
import { generateRule } from './rules.ts';

export interface Subjects {
  readonly resources: readonly GeneratedResource[];
  readonly nodes: readonly string[];
  /** Ids of tags, each of which stands for several resources. */
  readonly tags: readonly string[];
}

/** Usually a top-level resource, sometimes a member of one, or a tag. */
function generateSubject(random: RandomSource, { resources, tags }: Subjects): GeneratedResource {
  if (tags.length > 0 && random.chance(0.1))
    return { id: random.pick(tags), promotable: false, members: [], primitives: [] };
  const resource = random.pick(resources);
  if (resource.members.length === 0 || !random.chance(0.12)) return resource;
  return { ...resource, id: random.pick(resource.members) };
}

function generatePair(
  random: RandomSource,
  subjects: Subjects,
): readonly [GeneratedResource, GeneratedResource] | undefined {
  const first = generateSubject(random, subjects);
  const second = generateSubject(random, subjects);
  return first.id === second.id ? undefined : [first, second];
}

const generateRole = (random: RandomSource, { promotable }: GeneratedResource): string | undefined =>
  promotable
    ? random.maybe(0.5, () => random.pick(['Promoted', 'Promoted', 'Unpromoted', 'Started']))
    : random.maybe(0.05, () => random.pick(['Started', 'Stopped']));

function generateSets(
  random: RandomSource,
  { resources }: Subjects,
  attributesOf: (promotable: boolean) => AttributeValues,
): XmlElement[] {
  const remaining = random.shuffle(resources);
  const sets: XmlElement[] = [];
  for (let count = random.within(1, 3); count > 0 && remaining.length > 0; count -= 1) {
    const members = remaining.splice(0, random.within(1, 3));
    sets.push(
      element(
        'resource_set',
        {
          id: random.id('rset'),
          sequential: random.maybe(0.4, () => random.boolean()),
          ...attributesOf(members.every(member => member.promotable)),
        },
        members.map(({ id }) => element('resource_ref', { id })),
      ),
    );
  }
  return sets;
}

function generateLocation(random: RandomSource, subjects: Subjects): XmlElement {
  const id = random.id('loc');
  const subject = generateSubject(random, subjects);
  const discovery = random.maybe(0.1, () => random.pick(['always', 'never', 'exclusive']));
  const placement = { score: random.score(), node: random.pick(subjects.nodes) };
  if (random.chance(0.25)) {
    const rules = random.list(1, 2, () =>
      generateRule(random, {
        ...(random.chance(0.15) ? { 'score-attribute': 'pingd' } : { score: random.score() }),
        role: subject.promotable ? random.maybe(0.3, () => 'Promoted') : undefined,
      }),
    );
    return element('rsc_location', { id, rsc: subject.id, 'resource-discovery': discovery }, rules);
  }
  if (random.chance(0.05)) return element('rsc_location', { id, 'rsc-pattern': '^rsc[12]$', ...placement });
  if (random.chance(0.05))
    return element(
      'rsc_location',
      { id, ...placement },
      generateSets(random, subjects, () => ({})),
    );
  return element('rsc_location', {
    id,
    rsc: subject.id,
    role: generateRole(random, subject),
    ...placement,
    'resource-discovery': discovery,
  });
}

function generateColocation(random: RandomSource, subjects: Subjects): XmlElement | undefined {
  const id = random.id('col');
  const score = random.pick(['INFINITY', 'INFINITY', 'INFINITY', '-INFINITY', '-INFINITY', random.score()]);
  const influence = random.maybe(0.08, () => random.boolean());
  if (random.chance(0.15)) {
    const sets = generateSets(random, subjects, promotable => ({
      role: promotable ? random.maybe(0.4, () => 'Promoted') : undefined,
    }));
    return element('rsc_colocation', { id, score, influence }, sets);
  }
  const pair = generatePair(random, subjects);
  if (pair === undefined) return undefined;
  const [dependent, primary] = pair;
  return element('rsc_colocation', {
    id,
    score,
    influence,
    rsc: dependent.id,
    'with-rsc': primary.id,
    'rsc-role': generateRole(random, dependent),
    'with-rsc-role': generateRole(random, primary),
    'node-attribute': random.maybe(0.07, () => 'site'),
  });
}

const generateAction = (random: RandomSource, { promotable }: GeneratedResource): string | undefined =>
  promotable
    ? random.maybe(0.5, () => random.pick(['promote', 'promote', 'start', 'demote', 'stop']))
    : random.maybe(0.1, () => random.pick(['start', 'stop']));

/** A computed name, because linters take an object with a literal property `then` for a promise. */
const THEN = 'then';

function generateOrder(random: RandomSource, subjects: Subjects): XmlElement | undefined {
  const id = random.id('ord');
  const common = {
    id,
    kind: random.maybe(0.35, () => random.pick(['Optional', 'Mandatory', 'Serialize'])),
    symmetrical: random.maybe(0.12, () => random.boolean()),
  };
  if (random.chance(0.18)) {
    const sets = generateSets(random, subjects, promotable => ({
      'require-all': random.maybe(0.2, () => random.boolean()),
      action: promotable ? random.maybe(0.4, () => 'promote') : random.maybe(0.06, () => 'stop'),
    }));
    return element('rsc_order', common, sets);
  }
  const pair = generatePair(random, subjects);
  if (pair === undefined) return undefined;
  const [first, then] = pair;
  return element('rsc_order', {
    ...common,
    first: first.id,
    [THEN]: then.id,
    'first-action': generateAction(random, first),
    'then-action': generateAction(random, then),
    'require-all': random.maybe(0.1, () => 'false'),
  });
}

function generateTicket(random: RandomSource, subjects: Subjects): XmlElement {
  const subject = generateSubject(random, subjects);
  const common = {
    id: random.id('tkt'),
    ticket: random.pick(TICKETS),
    'loss-policy': random.maybe(0.6, () => random.pick(['stop', 'demote', 'fence', 'freeze'])),
  };
  if (random.chance(0.2))
    return element(
      'rsc_ticket',
      common,
      generateSets(random, subjects, () => ({})),
    );
  return element('rsc_ticket', { ...common, rsc: subject.id, 'rsc-role': generateRole(random, subject) });
}

export const TICKETS = ['ticketA', 'ticketB'] as const;

export function generateConstraints(random: RandomSource, subjects: Subjects): XmlElement {
  if (subjects.resources.length === 0) return element('constraints');
  const list = random.list(0, 5, () => {
    const kind = random.below(100);
    if (kind < 32) return generateLocation(random, subjects);
    if (kind < 62) return generateColocation(random, subjects);
    if (kind < 94) return generateOrder(random, subjects);
    return generateTicket(random, subjects);
  });
  return element(
    'constraints',
    {},
    list.filter(element => element !== undefined),
  );
}
