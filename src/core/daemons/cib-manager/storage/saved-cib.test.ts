/** How a new `pacemakerd` restores the files under `/run`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addNode, hasMatch, startCibCluster } from '../../../../../test/support/machines/cib-cluster.ts';
import { element, withAttribute } from '../../../xml/element.ts';

const create = input => ({ kind: 'cib', operation: 'create', section: 'status', input });

function start() {
  const cluster = startCibCluster(1);
  const [first, second] = cluster.nodes;
  cluster.request(first, 100, addNode('old'));
  cluster.settle();
  const restart = node => {
    cluster.crash(node);
    cluster.start(node);
    return node.state;
  };
  return { cluster, first, second, restart };
}

test('the copy for a late disk is used, unless the disk has a later term or a higher admin_epoch', () => {
  for (const [change, isUsed] of [
    [disk => disk, true],
    [() => ({}), true],
    [({ cib, lineage }) => ({ cib, lineage: { ...lineage, term: lineage.term + 1000 } }), false],
    [({ cib, lineage }) => ({ cib: withAttribute(cib, 'admin_epoch', '1'), lineage }), false],
  ]) {
    const { cluster, first, second, restart } = start();
    second.hasFullDisk = true;
    for (const id of [1, 2]) {
      cluster.request(first, id, addNode(`x${id}`));
      cluster.settle();
      cluster.tick(200);
    }
    second.disk = change(second.disk);
    assert.equal(hasMatch(restart(second).cib, "//node[@id='x2']"), isUsed);
  }
});

test('a ticket that shares its message with a change raises the rank of the previous configuration by one', () => {
  const { cluster, first, second, restart } = start();
  cluster.writeAsDaemon(first, 1, create(element('node_state', { id: 'first' })));
  cluster.writeAsDaemon(first, 2, create(element('tickets')));
  cluster.writeAsDaemon(first, 3, addNode('x'));
  cluster.writeAsDaemon(first, 4, addNode('y'));
  cluster.settleMessages();
  const { writes } = second.state.lineage;
  const { cib, lineage } = restart(second);
  assert.deepEqual([hasMatch(cib, '//tickets'), lineage.writes], [true, writes - 2]);
});

test('the history of a remote node is saved beside its node_state, and deleted with it', () => {
  const { cluster, first, second, restart } = start();
  const fields = { id: 'r1', uname: 'r1', remote_node: 'true', holder: 'n1', expected_up: 'true' };
  const history = element('lrm', {}, [element('lrm_resources', {}, [element('lrm_resource', { id: 'db' })])]);
  cluster.writeAsDaemon(first, 1, create(element('node_state', fields, [history])));
  cluster.settle();
  const { cib } = restart(second);
  assert.equal(hasMatch(cib, "//lrm_resource[@id='db']"), true);
  assert.equal(hasMatch(cib, '//node_state/lrm'), false);
  cluster.settle();
  cluster.writeAsDaemon(first, 2, { kind: 'cib', operation: 'delete', xpath: '//node_state' });
  cluster.settle();
  assert.equal(second.saved.get('remote-r1/last'), undefined);
});
