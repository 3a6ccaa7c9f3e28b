import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type ClusterFacts,
  formatPrimitive,
  formatSet,
  readStatedCluster,
} from '../../../test/support/clusters/stated-cluster.ts';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { attribute, withAttributes, withChildren, type XmlElement } from '../xml/element.ts';
import { assessProblems } from './assessment.ts';
import { createOverview } from './overview.ts';
import { listHiddenTroubles } from './service-problems.ts';
import { findNotChecked } from './serving.ts';
import { listLineProblems } from './warning-line.ts';
import { describeWellCluster } from './well-cluster.ts';

const CHECK = { 'check-url': 'http://localhost/' };
const NOTE = { check: 'not-serving', 'check-reason': 'it errs', 'check-since': '1700000000' };

/** The histories of n1 have the note. */
function readStatus(facts: ClusterFacts, note: Readonly<Record<string, string>> = {}) {
  const addNote = (xml: XmlElement): XmlElement => {
    if (xml.name === 'node_state' && attribute(xml, 'uname') !== 'n1') return xml;
    return xml.name === 'lrm_resource'
      ? withAttributes(xml, note)
      : withChildren(xml, xml.children.map(addNote));
  };
  const { cib, now } = readStatedCluster(facts);
  return { ...readClusterStatus({ cib: addNote(cib), now }), hasOwnStatus: true };
}

test('the weakness of a failed check has its node as a field', () => {
  const resources = `<clone id="c">${formatPrimitive('web', CHECK)}</clone>`;
  const { present } = assessProblems(
    readStatus({ resources, history: ['n1 web start', 'n2 web start'] }, NOTE),
  );
  assert.deepEqual(present.find(({ id }) => id === 'serving web')?.nodes, ['n1']);
});

test('one instance that does not serve is a failure of its clone, and keeps its cell', () => {
  const resources = `<clone id="c">${formatPrimitive('web', CHECK)}</clone>`;
  const status = readStatus({ resources, history: ['n1 web start', 'n2 web start'] }, NOTE);
  const overview = createOverview(status);
  const { severity, text, details, since } =
    overview.problems.find(({ kind }) => kind === 'not-serving') ?? {};
  assert.deepEqual([severity, text], ['failed', 'web is not serving on n1: it errs']);
  assert.match(details, /"crm resource restart web n1"/);
  assert.equal(Date.parse(since ?? ''), 1_700_000_000_000);
  assert.deepEqual(
    overview.resources.map(({ id, state, remark, cells }) => `${id} ${state} ${remark} ${cells.n1}`),
    ['c failed not serving running', 'web failed not serving running'],
  );
  assert.deepEqual(listHiddenTroubles(status), [{ id: 'c', text: `${text}.` }]);
});

test('a note does not count without check-url, or for a copy that has failed', () => {
  for (const [meta, history] of [
    [{}, 'n1 web start'],
    [CHECK, 'n1 web start 1'],
  ] as const) {
    const status = readStatus({ resources: formatPrimitive('web', meta), history: [history] }, NOTE);
    assert.ok(!createOverview(status).problems.some(({ kind }) => kind === 'not-serving'), history);
  }
});

test('a service that is not checked has the reason', () => {
  const group = `<group id="g">${formatSet('meta_attributes', 'g', CHECK)}${formatPrimitive('web')}</group>`;
  for (const [resources, reason] of [
    [formatPrimitive('web', { 'check-url': 'localhost' }), /^Its check-url is not valid: it must begin/],
    [group, /only on the primitive itself/],
    [formatPrimitive('web', CHECK), /only beside a recurring monitor/],
  ] as const)
    assert.match(
      findNotChecked(readStatus({ resources, history: ['n1 web start'] }))[0]?.details ?? '',
      reason,
    );
});

const MONITOR = '<operations><op id="m" name="monitor" interval="10s"/></operations>';
const listLine = status => listLineProblems(createOverview(status)).others;

test('a service has not served yet from its start until the first good answer', () => {
  const facts = { resources: formatPrimitive('web', CHECK, MONITOR), history: ['n1 web start'] };
  for (const note of [{}, { check: 'starting' }]) {
    const status = readStatus(facts, note);
    assert.deepEqual(listLine(status), ['web has not served yet on n1']);
    assert.equal(describeWellCluster(status, createOverview(status)), 'not served yet: web');
  }
  assert.deepEqual(listLine(readStatus(facts, { check: 'serves' })), []);
  assert.deepEqual(listLine(readStatus({ ...facts, options: { 'maintenance-mode': 'true' } })), []);
});

test('a new instance gives no warning while another one serves', () => {
  const resources = `<clone id="c">${formatPrimitive('web', CHECK, MONITOR)}</clone>`;
  const status = readStatus({ resources, history: ['n1 web start', 'n2 web start'] }, { check: 'serves' });
  const { severity, text } = createOverview(status).problems.find(({ kind }) => kind === 'not-served-yet');
  assert.deepEqual([severity, text], ['note', 'web has not served yet on n2']);
});
