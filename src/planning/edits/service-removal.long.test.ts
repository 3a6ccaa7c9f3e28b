/** Random sets of recipes, which share addresses, watches and storage, are added and removed again. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { createSafeValues } from '../../../test/support/data/recipe-values.ts';
import { isExpectedFailure } from '../../core/base/failure.ts';
import { isCompanion } from '../../core/cib/service-parts.ts';
import { listObjects } from '../../core/crm-language/objects.ts';
import { fillTemplate, TEMPLATES } from '../../core/crm-language/recipes/templates.ts';
import { TERMINAL_RECIPES } from '../../core/crm-language/recipes/terminal-recipes.ts';
import { listLeaves } from '../../core/health/copies.ts';
import { listPrimitiveIds } from '../../core/health/ties.ts';
import { CibDraft } from '../../core/injection/cib-draft.ts';
import { settle } from '../../core/rehearsal/settle.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { describeTargetCluster } from '../base/recipe-cluster.ts';
import { splitStatements } from '../base/statements.ts';
import { formatText } from '../change.ts';
import { createPlan } from '../plan.ts';
import { planRemoval } from './service-removal.ts';

const now = Date.UTC(2026, 0, 1);
const RECIPES = { ...TEMPLATES, ...TERMINAL_RECIPES };
const NAMES = Object.keys(RECIPES);
const NODES = ['n1', 'n2', 'n3'];
/** The promotion scores, which are notes of the agents, of each service that a case can have. */
const SCORES = [0, 1, 2, 3, 4].flatMap(i => [`master-s${i}=5`, `master-s${i}-server=5`]).join(' ');

const start = (stickiness: number): ClusterStatus =>
  startOnPaper(
    `${NODES.map((name, i) => `node ${i + 1}: ${name} attributes ${SCORES}`).join('\n')}
primitive power stonith:fence_apc meta resource-stickiness=100
primitive site Dummy\nrsc_defaults resource-stickiness=${stickiness}`,
    now,
  );

interface Addition {
  readonly name: string;
  readonly sharing: 'nothing' | 'address' | 'watch' | 'storage';
  /** Selects the earlier object that it uses. */
  readonly choice: number;
}

const pick = <Item>(items: readonly Item[], choice: number): Item | undefined => items[choice % items.length];

function selectTops(status: ClusterStatus, type: RegExp): readonly string[] {
  return status.resources
    .filter(top => listLeaves(top).every(({ agent }) => type.test(agent.type)))
    .map(({ id }) => id);
}

/** Returns the status after the start, and the id of the new top-level resource. */
function add(status: ClusterStatus, id: string, { name, sharing, choice }: Addition) {
  const recipe = RECIPES[name];
  const storage = pick(selectTops(status, /^(?:Filesystem|LVM-activate)$/), choice);
  const served = pick(selectTops(status, /^(?!ping|carrier|gate|fence)/), choice);
  const values = { ...createSafeValues(recipe), id };
  if ('ip' in values) values.ip = `192.0.2.${10 + Number(id.slice(1))}`;
  if ('resource' in values) values.resource = served;
  // The example of an application is the only value that it accepts.
  if ('storage' in values && name !== 'application') values.storage = storage ?? 'site';
  if (name === 'galera') Object.assign(values, { wsrep_cluster_address: `gcomm://${NODES}`, count: '3' });

  const cluster = describeTargetCluster(status);
  const chosen = fillTemplate(name, recipe, values, cluster);
  // A gate needs an address, and a database a file system with its folder.
  const filled = chosen.ok
    ? chosen
    : fillTemplate(name, recipe, { ...values, [name === 'gate' ? 'resource' : 'storage']: 'site' }, cluster);
  assert.ok(filled.ok, filled.message);

  const top = name === 'drbd' ? `${id}-clone` : id;
  const address = pick(selectTops(status, /^IPaddr2$/), choice);
  const watch = pick(selectTops(status, /^(?:carrier|ping)$/), choice);
  const isCompanion = ['carrier', 'gateway', 'gate'].includes(name);
  const shared = {
    nothing: undefined,
    address: address && `colocation ${id}-shares inf: ${top} ${address}`,
    watch: watch && `location ${id}-shares ${top} rule 50: ${watch} eq 1`,
    storage: storage && `order ${id}-shares Mandatory: ${storage} ${top}`,
  }[isCompanion ? 'nothing' : sharing];

  const draft = new CibDraft(load(status.cib, `${filled.text}${shared ?? ''}`));
  if (name === 'gateway') for (const node of NODES) draft.setTransientAttribute(node, id, '1');
  return { status: settle({ cib: draft.toCib(), now }).status, top };
}

const listPlaces = ({ resources }: ClusterStatus, isIncluded: (id: string) => boolean): readonly string[] =>
  resources
    .filter(({ id }) => isIncluded(id))
    .flatMap(top =>
      listLeaves(top).flatMap(({ activeOn, role }) =>
        activeOn.map(({ name }) => `${top.id} ${role} on ${name}`),
      ),
    );

/** Another service may lose only a constraint that names the removed resource itself, or that reads its attribute. */
function checkStatements(before: ClusterStatus, after: ClusterStatus, id: string): void {
  const ownIds = [id, `${id}-serves`, ...listPrimitiveIds(before, id)];
  const remaining = splitStatements(formatText(after.cib));

  for (const [key, statement] of splitStatements(formatText(before.cib))) {
    const [kind, , ...words] = statement.split(/[\s:]+/);
    if (remaining.has(key)) assert.equal(remaining.get(key), statement);
    else if (kind === 'primitive' && !ownIds.includes(key))
      assert.match(statement, /IPaddr2|ocf:pacemaker:(?:carrier|ping|gate)/);
    else if (words.some(word => remaining.has(word) && !isCompanion(before.cib, word)))
      assert.ok(
        words.some(word => ownIds.includes(word)),
        statement,
      );
  }
}

/** Returns the status afterwards, or nothing after a refusal. */
function removeAndCheck(before: ClusterStatus, id: string): ClusterStatus | undefined {
  const removal = planRemoval({ cib: before.cib, now }, id);
  if (isExpectedFailure(removal)) return undefined;
  const { deleted } = removal;
  assert.ok(deleted.includes(id));

  const plan = createPlan({ cib: before.cib, now }, removal.cib);
  assert.deepEqual(plan.problems, []);
  const disturbed = plan.actions.filter(
    ({ operation, resource }) =>
      /^(?:stop|demote|migrate_to)$/.test(operation) && !deleted.includes(resource.replace(/:\d+$/, '')),
  );
  assert.deepEqual(disturbed, []);

  const after = settle({ cib: removal.cib, now }).status;
  const places = listPlaces(after, () => true);
  for (const place of listPlaces(before, top => !deleted.includes(top)))
    assert.ok(places.includes(place), place);
  assert.deepEqual(
    listPlaces(after, top => deleted.includes(top)),
    [],
  );

  checkStatements(before, after, id);
  return after;
}

for (const name of NAMES)
  test(`the configuration is the first one after the recipe ${name} and its removal`, () => {
    const first = start(100);
    const { status, top } = add(first, 's0', { name, sharing: 'nothing', choice: 0 });
    assert.notDeepEqual(
      listPlaces(status, id => id === top),
      [],
    );
    assert.equal(formatText(removeAndCheck(status, top).cib), formatText(first.cib));
  });

const ADDITION = fc.record({
  name: fc.oneof(
    fc.constantFrom(...NAMES),
    fc.constantFrom('stateless', 'application', 'virtual-ip', 'filesystem'),
  ),
  sharing: fc.constantFrom('nothing', 'address', 'address', 'watch', 'storage'),
  choice: fc.nat(9),
});

const SHARED_ADDRESS: Addition[] = [
  { name: 'virtual-ip', sharing: 'nothing', choice: 0 },
  { name: 'nginx', sharing: 'address', choice: 0 },
  { name: 'haproxy', sharing: 'address', choice: 0 },
];

test('a removal changes no other service, and all removals together leave the first configuration', () =>
  fc.assert(
    fc.property(
      fc.array(ADDITION, { minLength: 2, maxLength: 5 }),
      fc.constantFrom(0, 100, 100),
      fc.nat(20),
      (additions, stickiness, choice) => {
        const first = start(stickiness);
        const original = listObjects(first.cib).map(({ id }) => id);
        let status = additions.reduce((grown, addition, i) => add(grown, `s${i}`, addition).status, first);

        for (;;) {
          const { resources } = readClusterStatus({ cib: status.cib, now });
          const tops = resources
            .filter(({ id, flags }) => !flags.removed && !original.includes(id))
            .map(({ id }) => id);
          if (tops.length === 0) break;

          const offset = choice % tops.length;
          let next: ClusterStatus | undefined;
          for (const id of [...tops.slice(offset), ...tops.slice(0, offset)])
            next ??= removeAndCheck(status, id);
          // Without stickiness, each removal can move another service, and is then refused.
          if (next === undefined && stickiness === 0) return;
          assert.ok(next, tops.map(id => planRemoval({ cib: status.cib, now }, id).message).join('\n'));
          status = next;
        }
        assert.equal(formatText(status.cib), formatText(first.cib));
      },
    ),
    { examples: [[SHARED_ADDRESS, 100, 1]], numRuns: process.env.FULL_SWEEP ? 400 : 15 },
  ));
