/** The rows of the table: each recipe that makes a service, and some combinations. A new recipe gets its row by itself. */

import assert from 'node:assert/strict';
import type { TargetCluster } from '../../src/core/crm-language/recipes/definition.ts';
import { fillTemplate, TEMPLATES } from '../../src/core/crm-language/recipes/templates.ts';
import { TERMINAL_RECIPES } from '../../src/core/crm-language/recipes/terminal-recipes.ts';
import { listLeaves } from '../../src/core/health/copies.ts';
import { getDisplayId } from '../../src/core/report/status/resource-properties.ts';
import type { ResourceStatus } from '../../src/core/status/cluster-status.ts';
import { readClusterStatus } from '../../src/core/status/read-cluster-status.ts';
import { describeTargetCluster } from '../../src/planning/base/recipe-cluster.ts';
import { createCib } from '../../src/playground/example.ts';
import { createRequiredValues } from '../support/data/recipe-values.ts';

type Values = Readonly<Record<string, string | undefined>>;
/** A recipe with its values, or statements. */
type Addition = readonly [recipe: string, values?: Values] | string;

/** Each row has the service `svc`. Its parts are the resources that the row adds, so the product's recognition has no say. */
export interface Row {
  readonly name: string;
  readonly text: string;
  /** The kind of `svc`. `primaries` is a promotable clone with more than one. */
  readonly shape: 'primitive' | 'group' | 'clone' | 'primary' | 'primaries';
  /** The primitives that a client needs, or passes. */
  readonly parts: readonly string[];
  readonly watches: readonly string[];
  readonly address: string | undefined;
  /** The last part that is neither an address nor a gate. */
  readonly program: string | undefined;
  /** The address is a top-level resource beside `svc`. */
  readonly hasSeparateAddress: boolean;
}

const RECIPES = { ...TEMPLATES, ...TERMINAL_RECIPES };
const DISK = { device: '/dev/disk/by-id/one', directory: '/var/lib/mysql', fstype: 'xfs' };
const VALUES: Readonly<Record<string, Values>> = {
  galera: { wsrep_cluster_address: 'gcomm://a,b,c' },
  database: { ...DISK, storage: undefined },
};

const COMBINATIONS: Readonly<Record<string, readonly Addition[]>> = {
  'application+disk': [['application', { ...DISK, 'check-url': 'http://127.0.0.1/' }]],
  worker: [['application', { ip: undefined }]],
  copies: [['application', { ip: undefined, copies: '2' }]],
  'postgresql+gate': [['postgresql'], ['gate', { id: 'svc-gate', resource: 'svc' }]],
  'hand-made': [
    `primitive svc-ip ocf:heartbeat:IPaddr2 params ip=192.0.2.9 op monitor interval=10s
primitive svc-web systemd:nginx op monitor interval=10s
group svc svc-ip svc-web`,
  ],
};

export const NODE_NAMES = [...'abc'];

/** No simulated agent sets a promotion score. */
const NODES = NODE_NAMES.map((name, i) => `node ${i + 1}: ${name} attributes master-svc-server=100\n`).join(
  '',
);

const readStatus = (text: string) => readClusterStatus({ cib: createCib(NODES + text), now: 0 });

function fill(addition: Addition, cluster: TargetCluster): string {
  if (typeof addition === 'string') return addition;

  const [name, given] = addition;
  const recipe = RECIPES[name];
  const address = recipe.parameters.ip && { ip: '192.0.2.9' };
  const values = Object.entries({ ...createRequiredValues(recipe), ...address, id: 'svc', ...given });
  const filled = fillTemplate(name, recipe, Object.fromEntries(values.filter(([, value]) => value)), cluster);
  return filled.text ?? assert.fail(`the table needs values for the recipe ${name}: ${filled.message}`);
}

const formatAdditions = (additions: readonly Addition[]): string =>
  additions.reduce<string>(
    (text, next) => `${text}${fill(next, describeTargetCluster(readStatus(text)))}\n`,
    '',
  );

/** The defaults of `crm cluster init`, and a neighbour that no command names. */
export const SURROUNDINGS = `${NODES}property cluster-name=shop
rsc_defaults resource-stickiness=1 early-monitor=true self-heal=true
${formatAdditions([['application', { id: 'other', unit: 'other', ip: '192.0.2.8' }]])}`;

function classifyShape({ kind, flags, clone }: ResourceStatus): Row['shape'] {
  if (!flags.promotable) return kind;
  return clone.promotedMax === 1 ? 'primary' : 'primaries';
}

function createRow(name: string, additions: readonly Addition[]): Row {
  const text = formatAdditions(additions);
  const { resources, resourceById } = readStatus(text);
  const types = new Map(resources.flatMap(listLeaves).map(leaf => [getDisplayId(leaf), leaf.agent.type]));
  const select = (pattern: RegExp): string[] => [...types.keys()].filter(id => pattern.test(types.get(id)));

  const [address] = select(/^IPaddr2$/);
  return {
    name,
    text,
    shape: classifyShape(resourceById.get('svc')),
    parts: select(/^(?!carrier$)/),
    watches: select(/^carrier$/),
    address,
    program: select(/^(?!(?:IPaddr2|carrier|gate)$)/).at(-1),
    hasSeparateAddress: address !== 'svc' && resources.some(({ id }) => id === address),
  };
}

export const ROWS: readonly Row[] = [
  ...Object.keys(RECIPES)
    .filter(name => !RECIPES[name].isPart)
    .map(name => createRow(name, [[name, VALUES[name]]])),
  ...Object.entries(COMBINATIONS).map(([name, additions]) => createRow(name, additions)),
];

const countParts = ({ parts, watches }: Row): number => parts.length + watches.length;

/** For each shape of a service with parts, the row with the most. A primitive has none, and neither has a clone of primaries. */
export const SHAPE_ROWS: readonly Row[] = ['group', 'clone', 'primary'].map(shape =>
  ROWS.filter(row => row.shape === shape).reduce((largest, row) =>
    countParts(row) > countParts(largest) ? row : largest,
  ),
);
