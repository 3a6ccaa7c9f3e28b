import assert from 'node:assert/strict';
import { test } from 'node:test';
import { reuseEqualBranches } from '../../../xml/edit.ts';
import { element, withChildren, type XmlElement } from '../../../xml/element.ts';
import { parseXml } from '../../../xml/parse.ts';
import { type CibChange, findCibChanges } from './cib-changes.ts';

const cib = (status: string, configuration = '<resources/>'): XmlElement => {
  const parsed = parseXml(
    `<cib><configuration>${configuration}</configuration><status>${status}</status></cib>`,
  );
  assert.ok(parsed.ok);
  return parsed.root;
};

const node = (resources: string, attributes = '') =>
  `<node_state id="1" uname="a"><lrm id="1"><lrm_resources>${resources}</lrm_resources></lrm>${attributes}</node_state>`;
const resource = (...entries: string[]) => `<lrm_resource id="r">${entries.join('')}</lrm_resource>`;
const entry = (id: string, magic: string, call = 1) =>
  `<lrm_rsc_op id="${id}" transition-magic="${magic}" call-id="${call}"/>`;
const attributes = (value: string) =>
  `<transient_attributes id="1"><x value="${value}"/></transient_attributes>`;

const cases: readonly { title: string; before: XmlElement; after: XmlElement; changes: string[] }[] = [
  {
    title: 'equal documents have no changes',
    before: cib(node(resource(entry('r_last_0', '0:0;k')))),
    after: cib(node(resource(entry('r_last_0', '0:0;k')))),
    changes: [],
  },
  {
    title: 'a changed entry is a new result',
    before: cib(node(resource(entry('r_last_0', '-1:193;k')))),
    after: cib(node(resource(entry('r_last_0', '0:0;k')))),
    changes: ['result a r_last_0'],
  },
  {
    title: 'both entries of a failure are one result',
    before: cib(node(resource())),
    after: cib(node(resource(entry('r_last_0', '0:1;k'), entry('r_last_failure_0', '0:1;k')))),
    changes: ['result a r_last_0'],
  },
  {
    title: 'a deleted history is reported',
    before: cib(node(resource(entry('r_last_0', '0:0;k')))),
    after: cib(node('')),
    changes: ['history-deleted a r'],
  },
  {
    title: 'a deleted entry of a monitor is no change',
    before: cib(node(resource(entry('r_monitor_10', '0:0;k')))),
    after: cib(node(resource())),
    changes: [],
  },
  {
    title: 'a deleted failure is reported',
    before: cib(node(resource(entry('r_monitor_10', '0:0;k'), entry('r_last_failure_0', '0:7;k')))),
    after: cib(node(resource())),
    changes: ['failure-deleted a r'],
  },
  {
    title: 'a changed transient attribute is reported with its node',
    before: cib(node('', attributes('1'))),
    after: cib(node('', attributes('2'))),
    changes: ['attributes a'],
  },
  {
    title: 'a changed configuration is reported',
    before: cib(node('')),
    after: cib(node(''), '<resources><primitive id="r"/></resources>'),
    changes: ['configuration'],
  },
  {
    title: 'a revoked ticket is reported',
    before: cib('<tickets><ticket_state id="site" granted="true"/></tickets>'),
    after: cib('<tickets><ticket_state id="site" granted="false"/></tickets>'),
    changes: ['tickets'],
  },
];

function formatChange(change: CibChange): string {
  switch (change.kind) {
    case 'configuration':
    case 'tickets':
      return change.kind;
    case 'attributes':
      return `${change.kind} ${change.node}`;
    case 'result':
      return `${change.kind} ${change.node} ${change.record.id}`;
    case 'history-deleted':
    case 'failure-deleted':
      return `${change.kind} ${change.node} ${change.resource}`;
  }
}

for (const { title, before, after, changes } of cases) {
  test(`changes of the CIB: ${title}`, () => {
    const shared = reuseEqualBranches(before, after);
    assert.deepEqual(findCibChanges(before, shared).map(formatChange), changes);
  });
}

test('without a previous document everything is a change', () => {
  const after = cib(node(resource(entry('r_last_0', '0:0;k'))));
  assert.deepEqual(
    findCibChanges(undefined, after).map(({ kind }) => kind),
    ['configuration', 'result'],
  );
  assert.deepEqual(findCibChanges(after, withChildren(after, after.children)), []);
});

test('a result is found once: not twice for a failure, and not again when its entry is rewritten', () => {
  const createCib = (...entries: (readonly [id: string, origin: string])[]) => {
    const records = entries.map(([id, origin]) =>
      element('lrm_rsc_op', {
        id,
        'transition-magic': '0:1;1:1:0:x',
        'call-id': 4,
        'crm-debug-origin': origin,
      }),
    );
    const lrm = element('lrm', {}, [
      element('lrm_resources', {}, [element('lrm_resource', { id: 'r' }, records)]),
    ]);
    return element('cib', {}, [element('status', {}, [element('node_state', { id: 1, uname: 'a' }, [lrm])])]);
  };
  const failed = createCib(['r_last_0', 'first'], ['r_last_failure_0', 'first']);
  const rewritten = createCib(['r_last_0', 'second'], ['r_last_failure_0', 'second']);
  assert.equal(findCibChanges(createCib(), failed).length, 1);
  assert.equal(findCibChanges(failed, rewritten).length, 0);
});
