import { element, type XmlElement } from '../../../../src/core/xml/element.ts';
import type { RandomSource } from './random-source.ts';
import { generateRule } from './rules.ts';

/** A generated resource, as needed to generate constraints and histories for it. */
export interface GeneratedResource {
  readonly id: string;
  readonly promotable: boolean;
  /** Members that constraints may name as well. */
  readonly members: readonly string[];
  /** Primitives in the resource: only these have a history. */
  readonly primitives: readonly string[];
}

export interface GeneratedResources {
  readonly elements: readonly XmlElement[];
  readonly resources: readonly GeneratedResource[];
  /** Names of remote nodes and guest nodes. */
  readonly remotes: readonly string[];
}

const ROLES = ['Started', 'Stopped'] as const;

function generateMeta(random: RandomSource): Readonly<Record<string, string | undefined>> {
  return {
    'target-role': random.maybe(0.08, () => random.pick(ROLES)),
    'is-managed': random.maybe(0.05, () => 'false'),
    maintenance: random.maybe(0.02, () => 'true'),
    priority: random.maybe(0.15, () => random.pick(['1', '5', '10', '-5'])),
    'resource-stickiness': random.maybe(0.15, () => random.pick(['0', '2', '200', 'INFINITY'])),
    'migration-threshold': random.maybe(0.12, () => random.pick(['1', '2', '5'])),
    'failure-timeout': random.maybe(0.12, () => random.pick(['30s', '10min', '1d'])),
    'multiple-active': random.maybe(0.1, () =>
      random.pick(['stop_start', 'stop_only', 'block', 'stop_unexpected']),
    ),
    'allow-migrate': random.maybe(0.15, () => 'true'),
    critical: random.maybe(0.07, () => 'false'),
    'restart-type': random.maybe(0.04, () => 'restart'),
    requires: random.maybe(0.06, () => random.pick(['nothing', 'quorum', 'fencing', 'unfencing'])),
    'allow-unhealthy-nodes': random.maybe(0.04, () => 'true'),
  };
}

function generateOperations(random: RandomSource, promotable: boolean): readonly XmlElement[] {
  const onFail = (): string | undefined =>
    random.maybe(0.2, () =>
      random.pick([
        'ignore',
        'block',
        'stop',
        'restart',
        'standby',
        'fence',
        ...(promotable ? ['demote'] : []),
      ]),
    );
  const op = (name: string, attributes: Record<string, string | undefined>): XmlElement =>
    element('op', { id: random.id('op'), name, ...attributes });
  const list = [
    ...(random.maybe(0.7, () => [op('monitor', { interval: '10s', 'on-fail': onFail() })]) ?? []),
    ...(random.maybe(0.08, () => [op('monitor', { interval: '45s', role: 'Stopped' })]) ?? []),
    ...(promotable ? [op('monitor', { interval: '11s', role: 'Promoted', 'on-fail': onFail() })] : []),
    ...(random.maybe(0.15, () => [op('start', { interval: '0s', timeout: '60s', 'on-fail': onFail() })]) ??
      []),
    ...(random.maybe(0.15, () => [
      op('stop', {
        interval: '0s',
        'on-fail': random.maybe(0.6, () => random.pick(['ignore', 'block', 'fence'])),
      }),
    ]) ?? []),
    ...(random.maybe(0.05, () => [op('monitor', { interval: '20s', enabled: 'false' })]) ?? []),
    ...(random.maybe(0.04, () => [
      op('monitor', { interval: '1h', 'interval-origin': '2026-01-01 00:30:00Z' }),
    ]) ?? []),
  ];
  return list.length === 0 ? [] : [element('operations', {}, list)];
}

const generateContent = (random: RandomSource, promotable: boolean): readonly XmlElement[] => [
  ...random.attributeSet('meta_attributes', generateMeta(random)),
  ...random.attributeSet('instance_attributes', {
    state: random.maybe(0.3, () => `/run/${random.pick(['a', 'b'])}`),
  }),
  ...(random.maybe(0.06, () =>
    random.attributeSet(
      'instance_attributes',
      { fake: random.pick(SITE_VALUES) },
      generateRule(random, { score: '10' }),
    ),
  ) ?? []),
  ...generateOperations(random, promotable),
  ...random.attributeSet('utilization', { cpu: random.maybe(0.15, () => random.pick(['1', '2', '3'])) }),
];
const SITE_VALUES = ['one', 'two'] as const;

const agentAttributes = (promotable: boolean) => ({
  class: 'ocf',
  provider: 'pacemaker',
  type: promotable ? 'Stateful' : 'Dummy',
});

function generatePrimitive(
  random: RandomSource,
  options: { readonly promotable?: boolean; readonly template?: string },
) {
  const { promotable = false, template } = options;
  const id = random.id('rsc');
  const agentOrTemplate = template === undefined ? agentAttributes(promotable) : { template };
  return {
    id,
    element: element('primitive', { id, ...agentOrTemplate }, generateContent(random, promotable)),
  };
}

function generateGroup(random: RandomSource) {
  const id = random.id('grp');
  const members = random.list(1, 3, () => generatePrimitive(random, {}));
  const meta = random.attributeSet('meta_attributes', {
    ...(random.chance(0.4) ? generateMeta(random) : {}),
    ordered: random.maybe(0.08, () => 'false'),
    collocated: random.maybe(0.08, () => 'false'),
  });
  return {
    id,
    members: members.map(member => member.id),
    element: element('group', { id }, [...meta, ...members.map(member => member.element)]),
  };
}

function generateClone(
  random: RandomSource,
  promotable: boolean,
): { readonly element: XmlElement; readonly resource: GeneratedResource } {
  const id = random.id('cln');
  const inner = random.chance(0.3)
    ? generateGroup(random)
    : { ...generatePrimitive(random, { promotable }), members: [] };
  const meta = random.attributeSet('meta_attributes', {
    'clone-max': random.maybe(0.3, () => random.pick(['1', '2', '3', '0'])),
    'clone-node-max': random.maybe(0.12, () => '2'),
    'clone-min': random.maybe(0.1, () => random.pick(['1', '2'])),
    interleave: random.maybe(0.4, () => random.boolean()),
    ordered: random.maybe(0.15, () => 'true'),
    notify: random.maybe(0.15, () => 'true'),
    'globally-unique': random.maybe(0.15, () => 'true'),
    promotable: promotable ? 'true' : undefined,
    'promoted-max': promotable ? random.maybe(0.2, () => random.pick(['0', '1', '2'])) : undefined,
    'promoted-node-max': promotable ? random.maybe(0.05, () => '2') : undefined,
    'target-role': random.maybe(0.06, () =>
      random.pick(promotable ? ['Stopped', 'Unpromoted', 'Promoted'] : ROLES),
    ),
    ...(random.chance(0.15) ? generateMeta(random) : {}),
  });
  return {
    element: element('clone', { id }, [...meta, inner.element]),
    resource: {
      id,
      promotable,
      members: [inner.id, ...inner.members],
      primitives: inner.members.length > 0 ? inner.members : [inner.id],
    },
  };
}

function generateBundle(random: RandomSource): {
  readonly element: XmlElement;
  readonly resource: GeneratedResource;
} {
  const id = random.id('bnd');
  const promotable = random.chance(0.4);
  const container = element(random.pick(['docker', 'podman']), {
    image: 'registry/service:1',
    replicas: random.pick(['1', '2', '3']),
    'replicas-per-host': random.maybe(0.15, () => '2'),
    'promoted-max': promotable ? '1' : undefined,
    options: random.maybe(0.2, () => '--privileged'),
    network: random.maybe(0.2, () => 'host'),
  });
  const inner = random.chance(0.75) ? generatePrimitive(random, { promotable }) : undefined;
  const network = element(
    'network',
    {
      'ip-range-start': random.maybe(0.6, () => '192.168.122.131'),
      'control-port': inner === undefined ? undefined : random.maybe(0.9, () => '3121'),
      'host-interface': random.maybe(0.3, () => 'eth0'),
    },
    random.list(0, 1, () => element('port-mapping', { id: random.id('port'), port: '80' })),
  );
  const storage = element('storage', {}, [
    element('storage-mapping', {
      id: random.id('map'),
      ...random.pick([{ 'source-dir': '/srv' }, { 'source-dir-root': '/srv/logs' }]),
      'target-dir': '/data',
    }),
  ]);
  const meta = random.attributeSet('meta_attributes', {
    'target-role': random.maybe(0.08, () => random.pick(ROLES)),
    'is-managed': random.maybe(0.05, () => 'false'),
  });
  const ids = inner === undefined ? [] : [inner.id];
  return {
    element: element('bundle', { id }, [
      ...meta,
      container,
      network,
      ...(random.chance(0.4) ? [storage] : []),
      ...(inner === undefined ? [] : [inner.element]),
    ]),
    resource: { id, promotable, members: ids, primitives: ids },
  };
}

function generateRemote(random: RandomSource): XmlElement {
  const id = random.id('remote');
  return element('primitive', { id, class: 'ocf', provider: 'pacemaker', type: 'remote' }, [
    ...random.attributeSet('meta_attributes', { 'resource-stickiness': random.maybe(0.1, () => '10') }),
    ...random.attributeSet('instance_attributes', {
      server: random.maybe(0.5, () => 'host.example'),
      reconnect_interval: random.maybe(0.25, () => '60s'),
    }),
    element('operations', {}, [element('op', { id: random.id('op'), name: 'monitor', interval: '15s' })]),
  ]);
}

function generateGuest(random: RandomSource): {
  readonly element: XmlElement;
  readonly id: string;
  readonly node: string;
} {
  const id = random.id('vm');
  const node = random.id('guest');
  return {
    id,
    node,
    element: element('primitive', { id, class: 'ocf', provider: 'heartbeat', type: 'VirtualDomain' }, [
      ...random.attributeSet('meta_attributes', { ...generateMeta(random), 'remote-node': node }),
      ...generateOperations(random, false),
    ]),
  };
}

function generateFenceDevices(random: RandomSource): readonly XmlElement[] {
  const names = random.list(1, 2, () => random.id('fence'));
  return names.map(id =>
    element('primitive', { id, class: 'stonith', type: 'fence_dummy' }, [
      ...random.attributeSet('meta_attributes', {
        provides: random.maybe(0.2, () => 'unfencing'),
        'target-role': random.maybe(0.05, () => 'Stopped'),
      }),
      ...random.attributeSet('instance_attributes', {
        pcmk_host_list: random.maybe(0.5, () => 'node1 node2 node3'),
      }),
      ...(random.maybe(0.3, () => [
        element('operations', {}, [element('op', { id: random.id('op'), name: 'monitor', interval: '60s' })]),
      ]) ?? []),
    ]),
  );
}

/** Generates the `resources` section. */
export function generateResources(
  random: RandomSource,
  { fencing }: { readonly fencing: boolean },
): GeneratedResources {
  const elements: XmlElement[] = [];
  const resources: GeneratedResource[] = [];
  const remotes: string[] = [];
  if (fencing) elements.push(...generateFenceDevices(random));
  const template = random.maybe(0.12, () => random.id('template'));
  if (template !== undefined) {
    elements.push(
      element('template', { id: template, ...agentAttributes(false) }, generateContent(random, false)),
    );
  }
  const plain = (id: string, members: readonly string[] = []): GeneratedResource => ({
    id,
    promotable: false,
    members,
    primitives: members.length > 0 ? members : [id],
  });
  for (let count = random.within(1, 5); count > 0; count -= 1) {
    const kind = random.below(100);
    if (kind < 42) {
      const use = template !== undefined && random.chance(0.5) ? { template } : {};
      const generated = generatePrimitive(random, use);
      elements.push(generated.element);
      resources.push(plain(generated.id));
    } else if (kind < 57) {
      const generated = generateGroup(random);
      elements.push(generated.element);
      resources.push(plain(generated.id, generated.members));
    } else if (kind < 86) {
      const generated = generateClone(random, kind >= 71);
      elements.push(generated.element);
      resources.push(generated.resource);
    } else if (kind < 93) {
      const generated = generateBundle(random);
      elements.push(generated.element);
      resources.push(generated.resource);
    } else if (kind < 97) {
      const generated = generateRemote(random);
      elements.push(generated);
      remotes.push(generated.attributes[1] as string);
    } else {
      const generated = generateGuest(random);
      elements.push(generated.element);
      resources.push(plain(generated.id));
      remotes.push(generated.node);
    }
  }
  return { elements, resources, remotes };
}
