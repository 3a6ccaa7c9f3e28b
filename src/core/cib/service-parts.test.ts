import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createCib } from '../../playground/example.ts';
import { fillNamedTemplate } from '../crm-language/recipes/templates.ts';
import { findServiceParts, isCompanion, listServiceParts } from './service-parts.ts';

const formatRecipe = (name: string, values: Record<string, string>): string =>
  fillNamedTemplate(name, values).text;
const formatAddress = (id: string, ip = '192.0.2.9'): string =>
  `primitive ${id} ocf:heartbeat:IPaddr2 params ip=${ip}`;
const configure = (...lines: readonly string[]) => createCib(lines.join('\n'));

const SHOP = { id: 'shop', unit: 'shop', ip: '192.0.2.9', 'check-url': 'http://localhost/' };
const DATABASE = `primitive server ocf:pacemaker:Stateful\nclone db server meta promotable=true
${formatAddress('front')}\ncolocation near inf: front db:Promoted`;

test('the recipe stateless gives one service, which each of its ids finds', () => {
  const cib = configure(formatRecipe('stateless', SHOP));
  const shop = {
    id: 'shop',
    addresses: ['shop-ip'],
    companions: ['shop-carrier'],
    constraints: [
      'shop-ip-with-unit',
      'shop-ip-after-unit',
      'shop-serves-preferred',
      'shop-carrier-preferred',
    ],
  };
  assert.deepEqual(listServiceParts(cib), [shop]);
  for (const id of ['shop', 'shop-unit:1', 'shop-ip', 'shop-carrier-watch'])
    assert.deepEqual(findServiceParts(cib, id), shop, id);
  assert.deepEqual(
    ['shop-carrier-watch:0', 'shop-ip'].map(id => isCompanion(cib, id)),
    [true, false],
  );
  assert.equal(findServiceParts(cib, 'absent'), undefined);
});

test('a gate, and a watch that only reports, are companions of the service with that address', () => {
  const cib = configure(
    DATABASE,
    formatRecipe('gate', { id: 'pool', resource: 'front', close: 'true', open: 'true' }),
    formatRecipe('carrier', { id: 'cable', ip: '192.0.2.9' }),
  );
  const [db, ...others] = listServiceParts(cib);
  assert.deepEqual([db.addresses, db.companions, others], [['front'], ['pool', 'cable'], []]);
});

test('a watch that two services use belongs to neither, and is no service', () => {
  const cib = configure(
    'primitive web Dummy\nprimitive mail Dummy\ntag late mail',
    formatRecipe('gateway', { id: 'router', host_list: '192.0.2.1', resource: 'web' }),
    'location also late rule router: defined #uname',
  );
  assert.deepEqual(listServiceParts(cib), [
    { id: 'web', addresses: [], companions: [], constraints: ['web-needs-router'] },
    { id: 'mail', addresses: [], companions: [], constraints: ['also'] },
  ]);
  assert.equal(findServiceParts(cib, 'router'), undefined);
  assert.ok(isCompanion(cib, 'router'));
});

test('a shared address is among those of each service, and is a service of its own', () => {
  const cib = configure(
    formatAddress('vip'),
    'primitive web Dummy\nprimitive mail Dummy\ncolocation both inf: ( web mail ) vip',
  );
  assert.deepEqual(
    listServiceParts(cib).map(({ id, addresses }) => [id, ...addresses]),
    [['vip'], ['web', 'vip'], ['mail', 'vip']],
  );
});

test('a preference ties no address, and storage outside the group is a service of its own', () => {
  const cib = configure(
    'rsc_template address ocf:heartbeat:IPaddr2\nprimitive near @address\nprimitive tied @address',
    'primitive web Dummy\nprimitive disk ocf:heartbeat:Filesystem',
    'colocation rather 100: near web\ncolocation must inf: tied web\ncolocation on-disk inf: web disk',
  );
  assert.deepEqual(
    listServiceParts(cib).map(({ id, addresses, constraints }) => [id, ...addresses, ...constraints]),
    [['near'], ['web', 'tied', 'must'], ['disk']],
  );
});
