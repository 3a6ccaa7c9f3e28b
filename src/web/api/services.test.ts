import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startServer } from '../../../test/support/clusters/simulated-server.ts';
import { createCib } from '../../playground/example.ts';
import { SteeredCluster } from '../../sim/steered-cluster.ts';

const CONFIGURATION = `node 1: node1\nnode 2: node2\nproperty stonith-enabled=false\nrsc_defaults resource-stickiness=100
primitive server ocf:pacemaker:Dummy\nclone shop server
primitive front ocf:heartbeat:IPaddr2 params ip=192.0.2.9\ncolocation near inf: front shop
primitive job ocf:pacemaker:Dummy\norder first Mandatory: shop job`;

test('the API lists the services, and removes one once no other needs it', async context => {
  const simulation = new SteeredCluster(1, createCib(CONFIGURATION));
  simulation.run(60_000);
  const { call } = await startServer(context, simulation);
  const list = async () => (await call('GET services')).body.services;

  const [shop] = await list();
  assert.deepEqual(
    [shop.state, shop.addresses, shop.parts],
    ['running', ['192.0.2.9'], ['shop', 'front', 'near']],
  );

  const refused = await call('POST services/shop/remove');
  assert.equal(refused.status, 422);
  assert.match(JSON.stringify(refused.body), /job needs it/);

  for (const id of ['job', 'shop']) assert.equal((await call(`POST services/${id}/remove`)).status, 200);
  assert.deepEqual(await list(), []);
  assert.doesNotMatch((await call('GET configuration')).body, /primitive|colocation|order/);
});

test('the API plans and changes the number of copies', async context => {
  const simulation = new SteeredCluster(
    1,
    createCib(`${CONFIGURATION}\nprimitive copy Dummy\nclone copies copy meta clone-max=1`),
  );
  simulation.run(60_000);
  const { call, settle } = await startServer(context, simulation);
  const countNodes = async () =>
    (await call('GET services')).body.services.find(({ id }) => id === 'copies').nodes.length;

  assert.equal((await call('POST services/copies/scale?copies=0')).status, 400);
  assert.equal((await call('POST services/job/scale?copies=2')).status, 422);
  assert.equal((await call('POST services/copies/scale?copies=2&plan')).body.isCommitted, false);
  assert.equal(await countNodes(), 1);

  assert.equal((await call('POST services/copies/scale?copies=2')).status, 200);
  await settle();
  assert.equal(await countNodes(), 2);
});
