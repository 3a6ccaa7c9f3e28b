import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inject, load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { createDatabase } from '../../../test/support/clusters/paper-database.ts';
import { fillNamedTemplate } from '../../core/crm-language/recipes/templates.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { mergeFile } from '../apply/merge-file.ts';
import { createPlan } from '../plan.ts';
import { planRemoval } from './service-removal.ts';

const now = Date.UTC(2026, 0, 1);
const SHOP = { id: 'shop', unit: 'shop', ip: '192.0.2.9', 'check-url': 'http://localhost/' };
const APPLICATION = fillNamedTemplate('application', SHOP).text;
const STATELESS = fillNamedTemplate('stateless', SHOP).text;
const GATEWAY = fillNamedTemplate('gateway', { id: 'router', host_list: '192.0.2.1', resource: 'web' }).text;

const start = (...lines: readonly string[]): XmlElement =>
  startOnPaper(['node 1: n1', 'node 2: n2', 'property stonith-enabled=false', ...lines].join('\n'), now).cib;
const STICKY = 'rsc_defaults resource-stickiness=100';

const remove = (cib: XmlElement, id = 'shop') => planRemoval({ cib, now }, id);

test('the parts stop in their order before they are deleted', () => {
  const cib = start(
    fillNamedTemplate('application', { ...SHOP, device: '/dev/sdb', directory: '/srv', fstype: 'xfs' }).text,
  );
  const removal = remove(cib);
  const stops = createPlan({ cib, now }, removal.cib)
    .actions.filter(({ operation, resource }) => operation === 'stop' && !resource.includes('carrier'))
    .toSorted((left, right) => left.startMs - right.startMs);
  assert.deepEqual(
    stops.map(({ resource }) => resource),
    ['shop-unit', 'shop-ip', 'shop-files'],
  );
  assert.deepEqual(removal.notes, [
    'the hosts keep the unit shop, all programs, their settings and their data',
  ]);
});

test('the removal of a MariaDB names the node with the newest data, and the files that keep it read-only', () => {
  const [, place, steps] = remove(createDatabase({ product: 'MariaDB' }).cib).notes;
  assert.match(place, /^the newest data of shop are on n1,/);
  assert.match(steps, /delete \/var\/lib\/mysql\/pacemaker-copy.json and zz-pacemaker-replication.cnf /);
});

test('the removal of a PostgreSQL names the file that keeps it a standby', () => {
  const [, place, steps] = remove(createDatabase({ product: 'PostgreSQL' }).cib).notes;
  assert.match(place, /^the newest data of shop are on n1, and a PostgreSQL/);
  assert.match(steps, /delete \S+\/standby.signal, /);
});

for (const [title, statement, kept] of [
  [
    'a rule of another service on its attribute',
    'location near web rule 10: shop-carrier eq 1',
    ['shop-carrier'],
  ],
  ['a rule for a pattern', 'location near /web/ rule 10: shop-carrier eq 1', ['shop-carrier']],
  ['an optional order', 'order near Optional: shop-carrier web', ['shop-carrier']],
  ['a preference for its address', 'colocation near 10: web shop-ip', ['shop-ip', 'shop-carrier']],
  ['a shared address', 'colocation near inf: web shop-ip', ['shop-ip', 'shop-carrier']],
])
  test(`${title} keeps that part`, () => {
    const { deleted } = remove(start(STICKY, STATELESS, 'primitive web Dummy', statement));
    assert.deepEqual(
      ['shop', 'shop-ip', 'shop-carrier', 'shop-serves-preferred', 'near'].filter(
        id => !deleted.includes(id),
      ),
      [...kept, 'near'],
    );
  });

test('a ban of an address does not keep it', () => {
  const { deleted } = remove(start(STATELESS, 'location cli-ban-shop-ip-on-n1 shop-ip -inf: n1'));
  assert.ok(deleted.includes('shop-ip') && deleted.includes('cli-ban-shop-ip-on-n1'));
});

test('storage outside the group stays, and so do the notes of agents', () => {
  const storage =
    'primitive disk ocf:heartbeat:Filesystem\ncolocation on-disk inf: shop disk\norder after-disk disk shop';
  const { deleted } = remove(start(STICKY, APPLICATION, storage, 'property notes: shop_REPL_INFO=n1'));
  assert.deepEqual(deleted.filter(id => !id.startsWith('shop')).toSorted(), ['after-disk', 'on-disk']);
});

test('a watch alone goes with the rule that would stop its service', () => {
  const { deleted } = remove(start(STICKY, 'primitive web Dummy', GATEWAY), 'router');
  assert.deepEqual(deleted.toSorted(), ['router', 'router-ping', 'web-needs-router']);
});

for (const [title, statements, message] of [
  ['another service needs it', 'primitive web Dummy\norder first shop web', /web needs it.*constraint first/],
  [
    'a stopped service would start without the other one',
    'primitive web Dummy\ncolocation near inf: web shop-unit\nlocation never shop rule -inf: defined #uname',
    /web needs it/,
  ],
  ['the cluster is in maintenance', 'property maintenance-mode=true', /would leave shop-ip running on n\d/],
  [
    'the cluster keeps removed resources running',
    'property stop-orphan-resources=false',
    /would leave shop-ip running/,
  ],
  [
    'a rule of another service reads its check',
    'primitive shop-unit systemd:shop meta check-attribute=up\nprimitive web Dummy\nlocation near web rule 5: up eq 1',
    /near refers to up/,
  ],
])
  test(`the removal is refused if ${title}`, () =>
    assert.match(remove(load(start(STICKY, APPLICATION), statements)).message, message));

test('the removal is refused while a lost node may have the service', () => {
  const cib = start(APPLICATION, 'location home shop 5: n2', 'primitive power stonith:fence_apc');
  const lost = inject(load(cib, 'property stonith-enabled=true'), { nodesFailed: ['n2'] }, now);
  assert.match(remove(lost).message, /may still run on n2/);
});

test('the removal is refused if another service would move to the free node', () => {
  const cib = start(
    APPLICATION,
    'primitive web Dummy',
    'location home shop inf: n1',
    'location wish web 5: n1',
    'colocation apart -inf: web shop',
  );
  assert.match(remove(cib).message, /would stop, move or restart web/);
});

test('the name of a part, or of a fence device, removes nothing', () => {
  const cib = start(STATELESS, 'primitive power stonith:fence_apc');
  assert.match(remove(cib, 'shop-ip').message, /^shop-ip is only a part of shop/);
  assert.match(remove(cib, 'power').message, /^power is no service/);
  assert.match(remove(cib, 'shoq').message, /^there is no service shoq/);
});

test('a note says whether the next apply brings the service back', () => {
  const { cib } = mergeFile(start(STICKY, 'primitive web Dummy'), { text: APPLICATION });
  assert.match(remove(cib).warnings.at(-1), /has shop: take it out there/);
  assert.match(remove(cib, 'web').notes.at(-1), /does not have web/);
});
