import assert from 'node:assert/strict';
import { test } from 'node:test';
import { firstNode, startCibCluster } from '../../../../../test/support/machines/cib-cluster.ts';
import { element } from '../../../xml/element.ts';

test('a gate is refused while a peer has an older release, and an existing one can be changed', () => {
  const cluster = startCibCluster(2);
  function write(operation, id, type, description = '') {
    const input = element('primitive', { id, class: 'ocf', provider: 'pacemaker', type, description });
    const request = cluster.replies.size + 1;
    cluster.request(firstNode(cluster), request, { kind: 'cib', operation, section: 'resources', input });
    cluster.settle();
    return cluster.replies.get(request);
  }
  assert.equal(write('create', 'first', 'gate').ok, true);

  cluster.protocolOf = name => (name === 'n2' ? 4 : 5);
  assert.equal(
    write('create', 'second', 'gate').message,
    'The gate second cannot be added while the releases are mixed: first upgrade n2',
  );
  assert.equal(write('modify', 'first', 'gate', 'changed').ok, true);
  assert.equal(write('create', 'web', 'Dummy').ok, true);
});
