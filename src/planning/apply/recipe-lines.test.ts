import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { listObjects } from '../../core/crm-language/objects.ts';
import { MARIADB } from '../../core/crm-language/recipes/mariadb.ts';
import { SETUP } from '../../core/crm-language/recipes/postgresql.ts';
import { REDIS } from '../../core/crm-language/recipes/redis.ts';
import { fillNamedTemplate, fillTemplate } from '../../core/crm-language/recipes/templates.ts';
import { attribute, walk, type XmlElement } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { parseXml } from '../../core/xml/parse.ts';
import { formatText } from '../change.ts';
import { planRemoval } from '../edits/service-removal.ts';
import { mergeFile } from './merge-file.ts';
import { readApplyRecord, readRecipeRecord, withApplyRecord } from './record.ts';

const now = Date.UTC(2026, 0, 1);
const EMPTY = startOnPaper('node 1: n1\nnode 2: n2\nproperty stonith-enabled=false', now).cib;
const OTHER = 'primitive other ocf:pacemaker:Dummy';
const SHOP = 'script application id=shop unit=shop ip=192.0.2.9';
const DATABASE = 'script postgresql ip=192.0.2.5 primary=n1';
const GATE = 'script gate id=pool resource=postgresql close="pause" open="resume"';

function apply(cib: XmlElement, ...lines: readonly string[]): XmlElement {
  const merged = mergeFile(cib, { text: lines.join('\n') });
  assert.deepEqual(merged.problems, []);
  return parseXml(formatXml(merged.cib)).root;
}

const listIds = (cib: XmlElement): readonly string[] =>
  listObjects(cib).flatMap(({ kind, id }) => (kind === 'node' || kind === 'property' ? [] : id));

test('a line gives the statements of its recipe, and its deletion removes them', () => {
  const { text } = fillNamedTemplate('application', { id: 'shop', unit: 'shop', ip: '192.0.2.9' });
  const applied = apply(EMPTY, OTHER, SHOP);
  assert.equal(formatText(applied), formatText(load(EMPTY, `${OTHER}\n${text}`)));
  assert.equal(formatXml(apply(applied, OTHER, SHOP)), formatXml(applied));
  assert.equal(formatXml(apply(applied, OTHER)), formatXml(apply(EMPTY, OTHER)));
});

test('an object of the file takes the place of that of the recipe, until it leaves the file', () => {
  const own = 'primitive shop-unit systemd:shop op stop timeout=300s';
  const replaced = apply(apply(EMPTY, SHOP), SHOP, own);
  assert.match(formatText(replaced), /systemd:shop \\\n\top stop [^\n]*timeout=300s[^\\]*\n/);
  assert.match(formatText(apply(replaced, SHOP)), /op stop [^\n]*timeout=100s/);
});

test('an unchanged line keeps the statements of an earlier release, and a changed one gets the present ones', () => {
  const earlier = parseXml(formatXml(apply(EMPTY, SHOP)).replaceAll('100s', '77s')).root;
  const rearranged = 'script application ip="192.0.2.9" \\\n  unit=shop id=shop # the shop';
  assert.equal(formatXml(apply(earlier, rearranged)), formatXml(earlier));
  assert.doesNotMatch(formatXml(apply(earlier, `${SHOP} self-heal=true`)), /77s/);
});

test('a line that takes a service over keeps the longer timeouts of its unit', () => {
  const { text } = fillNamedTemplate('application', { id: 'shop', unit: 'shop', ip: '192.0.2.9' });
  const slow = load(EMPTY, text.replace('start timeout=100s', 'start timeout=310s'));
  assert.equal(formatText(apply(apply(slow, SHOP), SHOP)), formatText(slow));
  assert.doesNotMatch(formatText(apply(slow, SHOP.replace('unit=shop', 'unit=quick'))), /310s/);
});

test('a line brings a removed service back', () => {
  const applied = apply(EMPTY, SHOP);
  const { cib } = planRemoval({ cib: applied, now }, 'shop');
  assert.deepEqual(listIds(cib), []);
  assert.equal(formatText(apply(cib, SHOP)), formatText(applied));
});

test('the record has no secret of a line, and a new secret takes effect', () => {
  const format = (secret: string): readonly string[] => [
    `${SHOP} check-url=http://localhost/alive?token=${secret}`,
    `script gate resource=shop close='PGPASSWORD="${secret} $&" pause' open=resume`,
  ];
  const applied = apply(EMPTY, ...format('swordfish'));
  assert.doesNotMatch(
    formatXml(applied)
      .match(/<!--.*?-->/g)
      .join(),
    /swordfish/,
  );
  assert.equal(formatXml(apply(applied, ...format('swordfish'))), formatXml(applied));
  assert.equal(
    formatXml(apply(applied, ...format('marlin'))),
    formatXml(applied).replaceAll('swordfish', 'marlin'),
  );
});

test('the record has no value of a variable, and a new value changes only that variable', () => {
  const format = (debug: string, greeting: string): string =>
    `${SHOP} env-DEBUG=${debug} env-GREETING='${greeting}' env-WORKERS=1 env-EMPTY=`;
  const listValues = (cib: XmlElement): readonly string[] =>
    [...walk(cib)].flatMap(part =>
      attribute(part, 'name')?.startsWith('env-') ? attribute(part, 'value') : [],
    );

  const greeting = ' "swordfish" $& 100% {id} \\ ü ';
  const applied = apply(EMPTY, format('true', greeting));
  assert.deepEqual(listValues(applied), ['true', greeting, '1', '']);
  assert.doesNotMatch(JSON.stringify([...readRecipeRecord(applied)]), /swordfish|DEBUG=true|WORKERS=1/);
  assert.equal(formatXml(apply(applied, format('true', greeting))), formatXml(applied));

  const changed = apply(applied, format('false', 'marlin'));
  assert.equal(formatXml(changed), formatXml(apply(EMPTY, format('false', 'marlin'))));
  assert.deepEqual(readRecipeRecord(changed), readRecipeRecord(applied));
});

test('each condition is printed once, with the lines that it concerns', () => {
  const lines = [
    'script application id=a unit=a self-heal=false',
    'script application id=b unit=b copies=2',
    'script application id=c unit=c self-heal=false',
    'script application id=d unit=d self-heal=false storage=external',
  ];
  const { notes } = mergeFile(EMPTY, { text: lines.join('\n') });
  assert.deepEqual(
    notes.map(note => note.split(' ', 7).join(' ')),
    ['lines 1, 3: Files on a local', 'line 2: Use copies only for a'],
  );
});

test('a line is expanded against the other objects of the file, also those of later lines', () => {
  const { cib, setUps } = mergeFile(EMPTY, { text: `${GATE}\n${DATABASE}`, isOffline: true });
  assert.deepEqual(setUps, []);
  assert.match(formatText(cib), /order pool-after-postgresql-address Mandatory: postgresql-address pool/);
});

test('a database that the hosts lack waits with all that refer to it, and the rest is applied', () => {
  const before = apply(EMPTY, OTHER, 'tag all other');
  const own = 'primitive postgresql-server ocf:pacemaker:PostgreSQL';
  const text = [GATE, DATABASE, own, SHOP, OTHER, 'tag all other pool', 'order late postgresql shop'].join(
    '\n',
  );
  const { cib, setUps, problems } = mergeFile(before, { text });
  assert.deepEqual([setUps, problems], [['crm script run postgresql ip=192.0.2.5 primary=n1'], []]);
  assert.deepEqual(
    listIds(cib).filter(id => !id.startsWith('shop')),
    ['other', 'all'],
  );
  assert.ok(listIds(cib).includes('shop'));
  assert.ok(!listIds(apply(cib, OTHER)).includes('all'));
});

test('only the change-over gives a Redis of 0.9.0 its new agent, and the unchanged line keeps that', () => {
  const line = 'script redis ip=192.0.2.5';
  const { text } = fillTemplate('redis', REDIS, { ip: '192.0.2.5' });
  const present = apply(load(EMPTY, text), line);
  const asStock = formatXml(present).replace(
    'provider="pacemaker" type="Redis"',
    'provider="heartbeat" type="redis"',
  );
  const recipes = new Map(
    [...readRecipeRecord(present)].map(([key, lines]) => [
      key,
      lines.replace('pacemaker:Redis', 'heartbeat:redis'),
    ]),
  );
  const withOldRecord = cib => withApplyRecord(cib, readApplyRecord(present), recipes);

  const earlier = withOldRecord(parseXml(asStock).root);
  assert.equal(formatXml(apply(earlier, line)), formatXml(earlier));

  const changed = mergeFile(earlier, { text: `${line} cidr_netmask=24` });
  assert.deepEqual(changed.setUps, ['crm script run redis ip=192.0.2.5 cidr_netmask=24']);
  assert.equal(formatText(changed.cib), formatText(earlier));

  assert.equal(formatText(apply(withOldRecord(present), line)), formatText(present));
});

test('the line of a database that is set up keeps the folders that the set-up has found', () => {
  const { text } = fillTemplate('postgresql', SETUP, {
    ip: '192.0.2.5',
    pgdata: '/srv/data',
    bindir: '/opt/bin',
  });
  const setUp = load(EMPTY, text);
  assert.deepEqual(mergeFile(setUp, { text: DATABASE }).setUps, []);
  const applied = apply(setUp, DATABASE);
  assert.equal(formatText(applied), formatText(setUp));
  assert.match(
    formatText(apply(applied, `${DATABASE} strict=true`)),
    /pgdata="\/srv\/data" bindir="\/opt\/bin" strict=true/,
  );
});

test('the line of a MariaDB waits for its set-up, and then keeps the paths that the set-up has found', () => {
  const line = 'script mariadb ip=192.0.2.5 primary=n1';
  assert.deepEqual(mergeFile(EMPTY, { text: line }).setUps, [
    'crm script run mariadb ip=192.0.2.5 primary=n1',
  ]);

  const text = fillTemplate('mariadb', MARIADB, { ip: '192.0.2.5' }).text;
  const setUp = load(EMPTY, text.replace(':MariaDB', ':MariaDB params datadir=/srv/data'));
  assert.deepEqual(mergeFile(setUp, { text: line }).setUps, []);

  const applied = apply(setUp, line);
  assert.equal(formatText(applied), formatText(setUp));
  assert.match(formatText(apply(applied, `${line} strict=true`)), /datadir="\/srv\/data".*strict=true/);
});

for (const [line, message] of [
  ['script', /needs the name of a recipe: application, /],
  ['script run application', /needs the name of a recipe/],
  ['script postgresql-takeover primary=n1', /needs the name of a recipe/],
  ['script application shop', /"shop": expected PARAMETER=VALUE/],
  ['script application unit=shop ip=300.1.1.1', /cannot use "300.1.1.1" for ip/],
  ['script redis', /needs a value for ip/],
  ['script gate resource=absent close=a open=b', /absent for resource: it does not exist/],
  [SHOP, /defined twice/],
])
  test(`"${line}" is an error of its line`, () => {
    const { cib, problems } = mergeFile(EMPTY, { text: `${SHOP}\n${line}` });
    assert.deepEqual([cib, problems[0].line], [EMPTY, 2]);
    assert.match(problems[0].message, message);
  });

test('the statements of recipe lines count for the limit of a file', () => {
  const written = Array.from({ length: 14_990 }, (_, i) => `primitive p${i} Dummy`);
  const lines = ['a', 'b', 'c'].map((id, i) => `script application id=${id} unit=${id} ip=192.0.2.${i + 1}`);

  // The last line would be an error, if the expansion did not end at the limit.
  const { problems } = mergeFile(EMPTY, { text: [...written, ...lines, 'script unknown'].join('\n') });
  assert.equal(problems.length, 1);
  assert.match(problems[0].message, /exceeds the limit of 15000 statements/);
});
