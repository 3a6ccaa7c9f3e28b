import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Bench } from '../../../../../test/support/clusters/controller-fixture.ts';
import { attribute, child, element, withAttribute } from '../../../xml/element.ts';
import { formatXml } from '../../../xml/format.ts';
import { clearStatus } from './local-cib.ts';
import { restoreStatus } from './saved-status.ts';

const modifyStatus = (bench: Bench, ...parts) =>
  bench.request('a', {
    kind: 'cib',
    operation: 'modify',
    section: 'status',
    allowCreate: true,
    input: element('status', {}, parts),
  });

const savedOn = (bench: Bench, name: string) => bench.node(name).status.get('cluster');

test('a majority has saved a ticket when its grant is confirmed', () => {
  const bench = new Bench();
  modifyStatus(bench, element('tickets', {}, [element('ticket_state', { id: 'site', granted: true })]));
  while (bench.replies.length === 0) bench.run(1);
  assert.ok(['a', 'b', 'c'].filter(name => child(savedOn(bench, name), 'tickets')).length >= 2);
});

test('an expected node is saved as pending without a history, and a stopped one only while it is no peer', () => {
  const bench = new Bench();
  const saved = (id: string) => child(savedOn(bench, 'a'), 'node_state', id);
  assert.deepEqual(
    [attribute(saved('2'), 'join'), attribute(saved('2'), 'expected'), saved('2').children],
    ['down', 'member', []],
  );
  bench.killNode('c');
  bench.run(1000);
  modifyStatus(bench, element('node_state', { id: 3, expected: 'down' }));
  bench.run(1000);
  assert.match(formatXml(saved('3')), /expected="down".*<lrm/s);
  bench.startNode('c');
  assert.equal(saved('3'), undefined);
});

test('the saved writes count only for the configuration and the term on disk', () => {
  const bench = new Bench();
  bench.configureResource();
  modifyStatus(bench, element('tickets'));
  bench.run(1000);
  const { cib, lineage } = bench.node('a').supervisor.cib;
  const disk = { cib: clearStatus(cib), lineage: { ...lineage, writes: 0 } };
  const restoreWrites = change => restoreStatus({ ...disk, ...change }, [savedOn(bench, 'a')]).lineage.writes;
  assert.ok(lineage.writes > 1);
  assert.equal(restoreWrites({}), lineage.writes);
  assert.equal(restoreWrites({ cib: withAttribute(disk.cib, 'epoch', '1') }), 0);
  assert.equal(restoreWrites({ lineage: { term: lineage.term - 1, writes: 0 } }), 0);
});

test('a restarted node shows no DC before it has found one', () => {
  const bench = new Bench();
  bench.configureResource();
  bench.run(1000);
  assert.notEqual(attribute(bench.node('a').supervisor.cib.cib, 'dc-uuid'), undefined);
  for (const name of ['a', 'b', 'c']) bench.killNode(name);
  bench.startNode('a');
  assert.equal(attribute(bench.node('a').supervisor.cib.cib, 'dc-uuid'), undefined);
});
