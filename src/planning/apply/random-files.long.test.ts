/** `APPLY_SEEDS=500` gives the full length. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { editConfiguration } from '../../../test/support/data/random-cib/edits.ts';
import { CURRENT_TIME } from '../../../test/support/data/random-cib/history.ts';
import { generateCib } from '../../../test/support/data/random-cib/random-cib.ts';
import { RandomSource } from '../../../test/support/data/random-cib/random-source.ts';
import { decodeBytes } from '../../core/base/encoding.ts';
import { performCall } from '../../core/cib/perform-call.ts';
import { assumeRestart } from '../../core/cib/restart-request.ts';
import { setAttributeValue } from '../../core/crm-language/edit/attribute-values.ts';
import { removeObjects } from '../../core/crm-language/edit/remove-objects.ts';
import { isConstraint, isResource, listObjects } from '../../core/crm-language/objects.ts';
import { attribute, idOf, walk } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { SchemaValidator } from '../../system/schema/schema-validator.ts';
import { listChangedObjects } from '../base/intents.ts';
import { splitStatements } from '../base/statements.ts';
import { applyChange, getConfiguration } from '../change.ts';
import { readXml } from '../planner.ts';
import { planApplication } from './application.ts';
import { exportFile, mergeFile } from './merge-file.ts';

const SEEDS = Number(process.env.APPLY_SEEDS ?? 15);
const now = CURRENT_TIME * 1000;
const validator = new SchemaValidator();

const pick = (random, cib, isKind) => random.pick(listObjects(cib).filter(({ kind }) => isKind(kind)));
const setValue = (cib, { kind, id }, set, name, value) =>
  setAttributeValue(cib, { kind, object: id, set, name }, value);

function addState(random, start) {
  let cib = start;
  for (let count = 0; count < 6; count += 1) {
    const [node, resource] = [pick(random, cib, kind => kind === 'node'), pick(random, cib, isResource)];
    const change = value => applyChange(cib, value, now).cib;
    cib = random.pick([
      () =>
        change({
          steps: [
            {
              verb: random.pick(['stop', 'start', 'unmanage', 'ban', 'move']),
              subject: resource.id,
              node: node.id,
            },
          ],
        }),
      () =>
        change({ steps: [{ verb: random.pick(['standby', 'online', 'maintenance']), subject: node.id }] }),
      () => change({ update: `property notes: db_REPL_INFO=${node.id}` }),
      () =>
        change({
          update: `location drbd-fence-by-handler-r0 ${resource.id} rule -inf: #uname ne ${node.id}`,
        }),
      () =>
        setValue(cib, node, 'instance_attributes', random.pick(['master-db', 'db-data-status']), `${count}`),
      () => assumeRestart(cib, { resource: resource.id }),
    ])();
  }
  return cib;
}

const STATE_NAME =
  /^(?:standby|maintenance(?:-mode)?|is-managed|target-role|master-db|db-data-status|db_REPL_INFO|by-hand)$/;

/** Each with the object without which it has no meaning. */
const listState = cib =>
  listObjects(cib).flatMap(({ id, element }) =>
    /^(?:cli|drbd)-/.test(id)
      ? { owner: attribute(element, 'rsc'), text: formatXml(element) }
      : [...walk(element)]
          .filter(set => !set.children.some(({ name }) => name === 'rule'))
          .flatMap(set => set.children.filter(pair => STATE_NAME.test(attribute(pair, 'name'))))
          .map(pair => ({ owner: id, text: `${idOf(pair)}=${attribute(pair, 'value')}` })),
  );

function editFile(random, cib) {
  const edited = editConfiguration(random, editConfiguration(random, cib));
  const changed = setValue(edited, pick(random, cib, isResource), 'meta_attributes', 'priority', '77');
  const deleted = random.chance(0.6)
    ? [pick(random, cib, kind => isResource(kind) || isConstraint(kind)).id]
    : [];
  return `${exportFile(removeObjects(changed, deleted).cib)}primitive added Dummy op monitor interval=9s\n`;
}

/** As the CIB manager and its disk do. */
function commit(cib, write) {
  const outcome = performCall(cib, write, { validate: document => validator.check(document) });
  assert.ok(outcome.ok, JSON.stringify(outcome.problems));
  return readXml(formatXml(outcome.cib, { pretty: true }));
}

/** Returns false if the random configuration or its edit has an error. */
function checkSeed(seed: number): boolean {
  const random = new RandomSource(seed);
  const generated = generateCib(seed);
  if (!listObjects(generated).some(({ kind }) => isResource(kind))) return false;
  const secret = setValue(
    generated,
    pick(random, generated, isResource),
    'instance_attributes',
    'api_key',
    's3cr3t',
  );
  const start = addState(random, secret);
  const exported = exportFile(start);
  assert.doesNotMatch(exported, /s3cr3t|cli-|REPL_INFO|drbd-fence|standby=|master-db/);
  const adoption = mergeFile(start, { text: exported });
  assert.deepEqual(adoption.problems, [], 'the export changes nothing');
  assert.deepEqual(listChangedObjects(start, adoption.cib), [], 'the export changes nothing');

  const text = editFile(random, adoption.cib);
  const before = setValue(
    addState(random, adoption.cib),
    pick(random, start, isResource),
    'meta_attributes',
    'by-hand',
    '1',
  );
  const { plan, write, cib: merged } = planApplication({ cib: before, now }, { text }, { isQuick: true });
  if (plan.problems.length > 0 || validator.check(before).length > 0) return false;
  const after = commit(before, write);
  const done = listChangedObjects(before, after).map(({ id }) => id);
  // The statement of a container in XML includes its members.
  const isNamed = id =>
    plan.differences.some(part => part.id === id || `${part.before}${part.after}`.includes(` id="${id}"`));
  assert.deepEqual(
    done.filter(id => !isNamed(id)),
    [],
    'the plan names all that is done',
  );
  assert.deepEqual(
    plan.differences.filter(({ id }) => !done.includes(id)),
    [],
    'the plan names nothing else',
  );
  assert.equal(
    getConfiguration(mergeFile(after, { text }).cib),
    getConfiguration(after),
    'a repetition changes nothing',
  );
  assert.deepEqual(listWords(exportFile(after)), listWords(text), 'the cluster has the file');

  const owners = new Set(listObjects(after).map(({ id }) => id));
  const survivors = new Set(listState(after).map(state => state.text));
  assert.deepEqual(
    listState(before).filter(
      state => (owners.has(state.owner) || state.owner === 'notes') && !survivors.has(state.text),
    ),
    [],
  );

  const windows = Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, random.pick(['utf8', 'utf16le']));
  assert.equal(formatXml(mergeFile(before, { text: decodeBytes(windows).text }).cib), formatXml(merged));
  return true;
}

/** The words of each statement, regardless of its order and its ids. */
const listWords = (text: string) =>
  new Map(
    [...splitStatements(text)].map(([id, statement]) => [
      id,
      new Set(
        statement
          .replace(/<nvpair[^>]*by-hand[^>]*>|by-hand=1|<\/?meta_attributes[^>]*>|\bmeta\b| id="[^"]*"/g, '')
          .match(/[^\s\\<>/]+/g),
      ),
    ]),
  );

test(`${SEEDS} random configurations keep their state through an export and an edited file`, context => {
  let [seed, checked] = [0, 0];
  const failures = [];
  while (checked + failures.length < SEEDS) {
    seed += 1;
    assert.ok(seed <= 3 * SEEDS, 'most random files have errors');
    try {
      if (checkSeed(seed)) checked += 1;
    } catch (error) {
      failures.push(`seed ${seed}: ${error.message}`);
    }
  }
  assert.ok(failures.length === 0, failures.join('\n'));
  context.diagnostic(`${checked} of ${seed} seeds gave a valid file`);
});
