/** The conditions that keep a change from showing a secret, from deleting a running service, and from overwriting the work of others. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load, startWithDc } from '../../test/support/clusters/paper-cluster.ts';
import { instant } from '../core/base/time.ts';
import { addDeletionRequest, createOwnerLookup } from '../core/cib/deletion-request.ts';
import { CibDraft } from '../core/injection/cib-draft.ts';
import { settle } from '../core/rehearsal/settle.ts';
import type { XmlElement } from '../core/xml/element.ts';
import { formatXml } from '../core/xml/format.ts';
import { planApplication } from './apply/application.ts';
import { exportFile, mergeFile } from './apply/merge-file.ts';
import { applyChange } from './change.ts';
import { planStops } from './deletion-stops.ts';
import { Planner } from './planner.ts';
import { done, type Past, stop } from './procedures/decision.ts';
import {
  type DeletionAction,
  decideDeletion,
  giveDeletionBack,
  mergeDeletion,
} from './procedures/deletion.ts';
import { hideSecretsAndDigests } from './secrets.ts';

const now = instant(Date.UTC(2026, 0, 1));
const define = (id: string, more = ''): string => `primitive ${id} ocf:pacemaker:Dummy ${more}\n`;
const BASE = `node 1: a\nprimitive power stonith:fence_x\n${define('other', 'params port=1')}`;
const RUNNING = startWithDc(`${BASE}${define('disk')}${define('db')}order first Mandatory: disk db`, now);
const remove = (cib: XmlElement, subject: string): XmlElement =>
  applyChange(cib, { steps: [{ verb: 'delete', subject }] }, now).cib;

function setAttribute(cib: XmlElement, name: string, value: string): XmlElement {
  const draft = new CibDraft(cib);
  draft.setTransientAttribute('a', name, value);
  return draft.toCib();
}

test('no part of the hidden CIB depends on a password, also not the history of a deleted resource', () => {
  const [first, second] = ['first', 'second'].map(password => {
    const services = ['db', 'old'].map(id => define(id, `params passwd=${password}`)).join('');
    const cib = setAttribute(remove(startWithDc(BASE + services, now), 'old'), '#digests-all', password);
    return formatXml(hideSecretsAndDigests({ cib, now }));
  });
  assert.match(first, /op-digest/);
  assert.equal(first, second);
});

const DELETED = remove(RUNNING, 'disk');
const stops = planStops({ cib: RUNNING, now }, DELETED) ?? assert.fail('no stops');

test('a deletion stops its resource, and shields the dependent service', () =>
  assert.deepEqual(stops, { key: stops.key, stopped: ['disk'], shielded: ['db'], affected: [] }));

test('a deletion also stops a bundle first', () => {
  const cib = startWithDc(`${BASE}xml <bundle id="pods"><podman image="web"/></bundle>`, now);
  assert.deepEqual(planStops({ cib, now }, remove(cib, 'pods'))?.stopped, ['pods']);
});

for (const [title, cib, changed] of [
  ['an unmanaged resource', load(RUNNING, define('disk', 'meta is-managed=false')), DELETED],
  ['a fence device', RUNNING, remove(RUNNING, 'power')],
  ['with maintenance-mode', RUNNING, load(DELETED, 'property maintenance-mode=true')],
  ['with the maintenance of its node', RUNNING, load(DELETED, 'node 1: a attributes maintenance=on')],
  ['with stop-orphan-resources=false', RUNNING, load(DELETED, 'property stop-orphan-resources=false')],
] as const)
  test(`a deletion stops nothing: ${title}`, () => assert.equal(planStops({ cib, now }, changed), undefined));

const DELETION = { before: RUNNING, after: DELETED, stops };
const STOPPED = settle({ cib: addDeletionRequest(RUNNING, stops), now }).status.cib;

/** Each attempt is `ACTION RESULT`. */
const recall = (...attempts: string[]) =>
  ({
    attempts: attempts
      .map(text => text.split(' '))
      .map(([action, kind]) => ({
        action: { kind: action },
        result: kind === 'ok' ? { kind } : { kind, lines: [kind] },
      })),
    waitedMs: new Map(),
  }) as Past<DeletionAction>;

for (const [title, cib, attempts, expected] of [
  [
    'repeats an unconfirmed write that has not arrived',
    STOPPED,
    ['stop ok', 'commit unknown'],
    { action: { kind: 'commit' } },
  ],
  ['ends after an unconfirmed write that has arrived', DELETED, ['stop ok', 'commit unknown'], done()],
  ['gives up after three unconfirmed writes', STOPPED, Array(3).fill('commit unknown'), stop('unknown')],
  ['does not repeat a refused write', STOPPED, ['stop ok', 'commit refused'], stop('refused')],
  [
    'does not delete a resource that a colleague has just changed',
    load(RUNNING, define('disk', 'params size=2')),
    [],
    stop('another client has changed the same part of the configuration'),
  ],
  [
    'stops nothing if a stop is blocked',
    load(RUNNING, 'property maintenance-mode=true'),
    [],
    stop('the cluster cannot stop disk'),
  ],
] as const)
  test(`a deletion ${title}`, () =>
    assert.partialDeepStrictEqual(decideDeletion({ cib, now }, DELETION, recall(...attempts)), expected));

test('a deletion whose write has arrived does not claim that nothing was deleted', () =>
  assert.deepEqual(giveDeletionBack({ cib: DELETED, now }, DELETION, recall('commit unknown')), done()));

test("the other parts of a deletion neither overwrite a colleague's value nor bring a deleted object back", () => {
  const deletion = { ...DELETION, after: load(DELETED, define('other', 'params port=2')) };
  assert.ok(mergeDeletion(load(RUNNING, define('new')), deletion));
  assert.equal(mergeDeletion(load(RUNNING, define('other', 'params port=3')), deletion), undefined);
  assert.equal(mergeDeletion(remove(RUNNING, 'other'), deletion), undefined);
});

const apply = (cib: XmlElement, text: string) => mergeFile(cib, { text });
const FILE = `node 1: a\n${define('other', 'params passwd=open meta target-role=Started')}property batch-limit=5\n`;
const APPLIED = apply(RUNNING, FILE).cib;

test("a file neither brings a stored secret back, nor deletes it, nor ends an operator's stop", () => {
  const cib = load(APPLIED, define('other', 'params passwd="lrm://" meta target-role=Stopped'));
  for (const text of [FILE, FILE.replace('passwd=open', 'port=7')]) {
    const xml = formatXml(apply(cib, text).cib);
    assert.match(xml, /name="passwd" value="lrm:\/\/"/);
    assert.match(xml, /name="target-role" value="Stopped"/);
    assert.equal(xml.includes('name="port" value="7"'), text !== FILE);
  }
});

test('a file sets a switch that is new in it, and corrects any other value that was changed by hand', () => {
  const cib = load(APPLIED, `${define('other', 'meta target-role=Started')}property batch-limit=9`);
  const shown = exportFile(apply(cib, FILE.replace('Started', 'Stopped')).cib);
  assert.match(shown, /target-role=Stopped/);
  assert.match(shown, /batch-limit=5/);
});

test('a file with an error, or with a deletion that leaves a reference, changes nothing', () => {
  const cib = load(APPLIED, 'order needed Mandatory: other db');
  for (const text of ['primitive', define('new')]) assert.ok(apply(cib, text).cib === cib, text);
});

test("a file that drops its fencing level keeps a colleague's", () => {
  const cib = load(
    apply(RUNNING, 'fencing_topology a: power').cib,
    'node 2: b; fencing_topology a: power b: power',
  );
  assert.match(exportFile(apply(cib, define('new')).cib), /fencing_topology\W+b: power/);
});

test('a file deletes only its own objects and values, and no node', () => {
  const shown = exportFile(apply(load(APPLIED, 'property cluster-delay=9s'), define('new')).cib);
  for (const part of [/node 1: a/, /primitive db/, /cluster-delay=9s/]) assert.match(shown, part);
  assert.doesNotMatch(shown, /other|batch-limit/);
});

for (const [text, reason] of [
  ['order needed Mandatory: other db', /it refers to other/],
  ['property maintenance-mode=true', /the cluster cannot stop it/],
] as const)
  test(`a file does not delete its running resource with: ${text}`, () => {
    const { plan } = planApplication({ cib: load(APPLIED, text), now }, { text: define('new') });
    assert.match(plan.problems[0]?.message ?? '', reason);
  });

test('an exported file has no password, no note of an agent and no state of an operator', () => {
  const cib = load(
    APPLIED,
    'node 1: a attributes standby=on master-db=5; property notes: last_primary=a; location cli-prefer-db db inf: a',
  );
  assert.doesNotMatch(exportFile(cib), /open|standby|master-db|last_primary|cli-prefer/);
});

const STORAGE = `${BASE}primitive disk ocf:heartbeat:Filesystem\n${define('db')}`;
const STOPPED_GROUP = `${STORAGE}group all other db meta target-role=Stopped\n`;

for (const [title, before, after, risk] of [
  [
    'keeps a service beside its storage, but not after it',
    `${STORAGE}group all disk db`,
    `${STORAGE}colocation near inf: db disk`,
    /no longer tie db to the storage disk/,
  ],
  [
    'frees a member of a stopped group, and edits a property',
    `${STOPPED_GROUP}property batch-limit=1`,
    `${STOPPED_GROUP.replace('other db', 'other')}property batch-limit=2`,
    /ends the stop of db/,
  ],
  [
    'frees a member of a stopped group, and ends a standby',
    `${STOPPED_GROUP}node 2: b attributes standby=on`,
    `${STOPPED_GROUP.replace('other db', 'other')}node 2: b`,
    /ends the stop of db/,
  ],
  [
    "deletes an agent's note with the last service",
    `${BASE}property notes: db_REPL_INFO=a`,
    'node 1: a',
    /deletes the agent's note db_REPL_INFO/,
  ],
] as const)
  test(`a change has a risk if it ${title}`, () => {
    const { risks } = new Planner({ cib: startWithDc(before, now), now }).plan({ text: after });
    assert.match(risks.map(({ message }) => message).join(), risk);
  });

test('no shield keeps a service on a node that shuts down, or on a guest that is deleted', () => {
  const cib = startWithDc(
    `${BASE}node 2: b\n${define('disk')}${define('db')}order first Mandatory: disk db\nlocation home db 5: a`,
    now,
  );
  const leaving = setAttribute(cib, 'shutdown', '1');
  const moved = load(remove(leaving, 'disk'), define('db', 'meta is-managed=false'));
  assert.deepEqual(planStops({ cib: leaving, now }, moved)?.shielded, []);
  const guest = startWithDc(
    `${BASE}${define('vm', 'meta remote-node=box')}${define('db')}location inside db 5: box`,
    now,
  );
  assert.deepEqual(planStops({ cib: guest, now }, remove(guest, 'vm'))?.shielded, []);
});

test('a stop that a deletion intends does not end its shields', () => {
  const changed = load(DELETED, define('other', 'params port=1 meta target-role=Stopped'));
  const cib = load(RUNNING, 'order second Mandatory: disk other');
  assert.deepEqual(planStops({ cib, now }, changed)?.affected, ['other']);
});

test('an action on the connection of a guest counts for its machine', () =>
  assert.equal(createOwnerLookup(load(RUNNING, define('vm', 'meta remote-node=box')))('box'), 'vm'));
