import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startCluster, startServer } from '../../test/support/clusters/simulated-server.ts';
import { compareRevisions, readRevisions } from '../planning/base/secret-revisions.ts';
import { readXml } from '../planning/planner.ts';
import { createToken } from './tokens.ts';

const formatResource = (id: string, parameters: string): string =>
  `primitive ${id} ocf:test:Echo params ${parameters}\n`;

test('a revision changes only with its secret, is the same on all nodes, and needs the right to configure', async context => {
  const operator = createToken({
    name: 'op',
    role: 'operate',
    expires: '2999-01-01T00:00:00Z',
    networks: [],
  });
  const resources = ['a', 'b'].map(id => formatResource(id, 'word=x passwd=same'));
  const cluster = startCluster([...resources, operator.statement].join(''));
  const [first, second] = [await startServer(context, cluster, 0), await startServer(context, cluster, 1)];
  const read = async ({ call }, options = {}) =>
    readRevisions(readXml((await call('GET cib?revisions', options)).body));

  const before = await read(first);
  assert.deepEqual(await read(second), before);
  assert.equal(new Set(before.map(({ revision }) => revision)).size, before.length);
  assert.equal(await read(first, { headers: { Authorization: `Bearer ${operator.secret}` } }), undefined);

  const update = formatResource('a', 'word=y passwd=same') + formatResource('b', 'word=x passwd=new');
  await first.call('POST changes', { body: { update } });
  assert.deepEqual(compareRevisions(before, await read(first)), [{ object: 'b', name: 'passwd' }]);
});
