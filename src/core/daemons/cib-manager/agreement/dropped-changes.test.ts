import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addNode, hasMatch, startCibCluster } from '../../../../../test/support/machines/cib-cluster.ts';
import { formatTrailer, parseTrailer } from '../../../cib/files/trailer.ts';
import { attribute, element, walk } from '../../../xml/element.ts';

const modify = (section: string, part) => ({
  ...{ kind: 'cib', operation: 'modify', section, allowCreate: true },
  input: element(section, {}, [part]),
});
const setOption = (name: string, value = 'true') =>
  modify(
    'crm_config',
    element('cluster_property_set', { id: 'set' }, [element('nvpair', { id: `set-${name}`, name, value })]),
  );

function start() {
  const cluster = startCibCluster(1);
  const [first, , third] = cluster.nodes;
  let count = 0;
  const change = (node, body) => {
    count += 1;
    cluster.request(node, count, body);
    cluster.settle();
  };
  change(first, addNode('n3'));
  change(first, addNode('spare'));
  const regroup = (...partitions: string[]) => {
    cluster.setPartitions(partitions.map(names => names.split(' ')));
    cluster.settle();
  };
  const readNote = () =>
    [...walk(first.disk.cib)]
      .filter(xml => attribute(xml, 'name') === 'dropped-changes')
      .map(xml => attribute(xml, 'value').replace(/\d{4,}/g, 'TIME'))
      .join();
  return { cluster, first, third, change, regroup, readNote };
}

test('dropped changes are named and saved, also if the majority has made more changes', () => {
  const { first, third, change, regroup, readNote } = start();
  regroup('n1 n2', 'n3');
  change(third, setOption('maintenance-mode'));
  change(third, { kind: 'cib', operation: 'delete', xpath: "//node[@id='spare']" });
  change(third, modify('status', element('tickets', {}, [element('ticket_state', { id: 'site' })])));
  change(third, addNode('both'));
  for (const id of ['both', 'a', 'b', 'c']) change(first, addNode(id));
  regroup('n1 n2 n3');
  assert.equal(readNote(), 'maintenance-mode, spare, site (saved in cib.replaced.TIME.xml)');
  assert.ok(third.log.some(line => /are dropped.*: maintenance-mode, spare, site/.test(line)));
  assert.ok(hasMatch(third.backups[0].cib, "//nvpair[@name='maintenance-mode']"));
  assert.equal(third.disk.lineage.unshared, undefined);
  assert.equal(third.state.droppedChanges, undefined);
});

for (const [others, note] of [
  [[], ''],
  [['one'], 'one (saved in cib.replaced.TIME.xml)'],
])
  test(`the dropped record of a database is only logged, beside ${others.length} other changes`, () => {
    const { third, change, regroup, readNote } = start();
    regroup('n1 n2', 'n3');
    for (const name of ['db_REPL_INFO', ...others]) change(third, setOption(name));
    regroup('n1 n2 n3');
    assert.equal(readNote(), note);
    assert.ok(third.log.some(line => /are dropped.*: db_REPL_INFO/.test(line)));
  });

test('the names outlast a reboot, and a second loss is added to the note', () => {
  const { cluster, third, change, regroup, readNote } = start();
  for (const name of ['one', 'two']) {
    regroup('n1 n2', 'n3');
    change(third, setOption(name));
    cluster.stop(third);
    third.disk = { ...third.disk, lineage: parseTrailer(formatTrailer(third.disk.lineage, '')).lineage };
    cluster.start(third);
    regroup('n1 n2 n3');
  }
  assert.equal(readNote(), 'one (saved in cib.replaced.TIME.xml); two (saved in cib.replaced.TIME.xml)');
});

test('a change that was applied just before the loss of the quorum is named, too', () => {
  const { cluster, first, third, regroup, readNote } = start();
  cluster.request(third, 50, setOption('maintenance-mode'));
  cluster.deliver(third);
  cluster.finishStore(third);
  for (const node of cluster.nodes) node.inbox = [];
  regroup('n1 n2', 'n3');
  assert.match(cluster.replies.get(50).provisional, /no quorum/);
  regroup('n1 n2 n3');
  assert.match(readNote(), /^maintenance-mode /);
  assert.ok(!hasMatch(first.state.cib, "//nvpair[@name='maintenance-mode']"));
});

test('a provisional change that a majority has adopted is not reported when it is changed again', () => {
  const { first, third, change, regroup, readNote } = start();
  regroup('n1', 'n2', 'n3');
  change(third, setOption('one'));
  regroup('n1 n2 n3');
  regroup('n1 n2', 'n3');
  change(first, setOption('one', 'false'));
  regroup('n1 n2 n3');
  assert.deepEqual([readNote(), third.backups], ['', []]);
});

test('a dropped change names a modified or new object, but no part of it and no node_state', () => {
  const { third, change, regroup, readNote } = start();
  regroup('n1 n2', 'n3');
  change(third, modify('nodes', element('node', { id: 'spare', name: 'x', type: 'member' })));
  change(third, modify('resources', element('group', { id: 'g' }, [element('primitive', { id: 'p' })])));
  change(third, modify('status', element('node_state', { id: 'state' })));
  regroup('n1 n2 n3');
  assert.equal(readNote(), 'spare, g (saved in cib.replaced.TIME.xml)');
});

test('a write of a daemon is not named as a dropped change', () => {
  const { cluster, third, regroup, readNote } = start();
  regroup('n1 n2', 'n3');
  cluster.writeAsDaemon(third, 1, addNode('by-the-dc'));
  cluster.settle();
  regroup('n1 n2 n3');
  assert.equal(readNote(), '');
});
