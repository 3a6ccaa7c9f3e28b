/** An option has one value under all its names: for a text, a file, a form and the shell. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { createBench } from '../../../test/support/data/shell-fixture.ts';
import { instant } from '../../core/base/time.ts';
import { checkSemantics } from '../../core/cib/validate/semantics.ts';
import { listUnsafeSettings } from '../../core/health/settings.ts';
import { OPTIONS } from '../../core/model/options/registry.ts';
import { applyEdit, setOption } from '../../core/scheduler/explain/edit.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { attribute, walk, type XmlElement } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { parseXml } from '../../core/xml/parse.ts';
import { createCib } from '../../playground/example.ts';
import { mergeFile } from '../apply/merge-file.ts';
import { applyChange, formatText } from '../change.ts';
import { readOptions } from '../details.ts';
import { applyFormEdit } from './form-edits.ts';

const now = instant(0);

const listPairs = (cib: XmlElement): readonly string[] =>
  [...walk(cib)].flatMap(part =>
    part.name === 'nvpair' ? `${attribute(part, 'name')}=${attribute(part, 'value')}` : [],
  );

const WRITERS = {
  'an update': (cib, name, value) => applyChange(cib, { update: `property ${name}=${value}` }, now).cib,
  'a file': (cib, name, value) => mergeFile(cib, { text: `property ${name}=${value}` }).cib,
  'a form': (cib, name, value) =>
    applyFormEdit(cib, { options: { kind: 'property', values: { [name]: value } } }).cib,
};

const SPELLINGS = OPTIONS.cluster.flatMap(({ name, aliases = [] }) =>
  aliases.flatMap(alias => [
    [name, alias],
    [alias, name],
  ]),
);

for (const [writer, write] of Object.entries(WRITERS)) {
  test(`${writer} changes the stored entry of each renamed option, under either name`, () => {
    assert.ok(SPELLINGS.length > 20);
    for (const [stored, written] of SPELLINGS)
      assert.deepEqual(listPairs(write(createCib(`property ${stored}=0`), written, '1')), [`${stored}=1`]);
  });

  test(`${writer} ends the disagreement of two entries`, () => {
    const cib = createCib('property fencing-enabled=false stonith-enabled=true');
    for (const name of ['fencing-enabled', 'stonith-enabled'])
      assert.deepEqual(listPairs(write(cib, name, 'true')), ['fencing-enabled=true', 'stonith-enabled=true']);
  });

  test(`${writer} also changes the newer name in another set, but not in one with a rule`, () => {
    const cib = createCib(`property cib-bootstrap-options: stonith-timeout=1
      property site: fencing-timeout=2
      property night: rule date spec hours=1 fencing-timeout=3`);
    assert.deepEqual(listPairs(write(cib, 'stonith-timeout', '9')), [
      'stonith-timeout=9',
      'fencing-timeout=9',
      'fencing-timeout=3',
    ]);
  });
}

test('a saved configuration with two entries that disagree loads as it is', () => {
  for (const between of [' ', '\nproperty site: ']) {
    const cib = createCib(
      `property cib-bootstrap-options: fencing-enabled=true${between}stonith-enabled=false`,
    );
    const text = formatText(cib);
    for (const changed of [applyChange(cib, { update: text }, now).cib, mergeFile(cib, { text }).cib])
      assert.deepEqual(listPairs(changed), ['fencing-enabled=true', 'stonith-enabled=false']);
  }
});

test('a file owns the entry that it has set under the other name', () => {
  const [kept, text] = ['property batch-limit=5', 'property batch-limit=5 stonith-timeout=9'];
  const { cib } = mergeFile(createCib('property fencing-timeout=1'), { text });
  assert.equal(mergeFile(cib, { text }).cib, cib);
  assert.deepEqual(listPairs(mergeFile(cib, { text: kept }).cib), ['batch-limit=5']);
});

const CLONE = 'primitive db ocf:pacemaker:Stateful\nclone dbs db meta promotable=true';

test('a file sets a meta attribute under its stored name', () => {
  const { cib } = mergeFile(createCib(`${CLONE} promoted-max=1`), { text: `${CLONE} master-max=2` });
  assert.deepEqual(listPairs(cib), ['promotable=true', 'promoted-max=2']);
});

test('a form shows the entry in effect, and deletes both', () => {
  const cib = createCib('property stonith-timeout=1 fencing-timeout=2');
  assert.deepEqual(readOptions(cib, 'property'), { 'fencing-timeout': '2' });
  assert.deepEqual(listPairs(WRITERS['a form'](cib, 'fencing-timeout', '')), []);
});

test('a remedy leaves no entry that disagrees', () => {
  const cib = createCib('property stop-orphan-resources=false');
  assert.deepEqual(listPairs(applyEdit(cib, setOption('stop-removed-resources', 'true'))), [
    'stop-removed-resources=true',
  ]);
});

test('the check for a fence device follows the entry in effect', () => {
  const check = (pairs: string) => checkSemantics(createCib(`primitive a Dummy\nproperty ${pairs}`));
  assert.match(check('fencing-enabled=true stonith-enabled=false')[0].message, /no STONITH resources/);
  assert.deepEqual(check('fencing-enabled=false stonith-enabled=true'), []);
});

test('the shell shows, sets and deletes the entry in effect', async context => {
  const { crm, file, takeOutput, takeErrors } = createBench(context);
  const text = `${CLONE} master-max=3 promoted-max=1\nproperty stonith-enabled=true fencing-enabled=false`;
  writeFileSync(file, formatXml(createCib(text)));
  const run = async (line: string) => assert.ok(await crm(...line.split(' ')), takeErrors());
  const readPairs = () =>
    listPairs(parseXml(readFileSync(file, 'utf8')).root).filter(pair => /max/.test(pair));
  await run('configure get_property stonith-enabled');
  await run('resource meta dbs show master-max');
  assert.equal(takeOutput(), 'false\n1\n');
  await run('resource meta dbs set master-max 2');
  assert.deepEqual(readPairs(), ['master-max=2', 'promoted-max=2']);
  await run('configure set dbs.master-max 4');
  assert.deepEqual(readPairs(), ['master-max=4', 'promoted-max=4']);
  await run('resource meta dbs delete master-max');
  assert.deepEqual(readPairs(), []);
});

for (const [text, message] of [
  ['property fencing-timeout=1min stonith-timeout=60s fencing-enabled=true stonith-enabled=yes', /^$/],
  ['property fencing-action=off stonith-action=Off', /^$/],
  [
    'property fencing-enabled=true stonith-enabled=false',
    /^stonith-enabled=false has no effect, because fencing-enabled=true .*property fencing-enabled=VALUE/,
  ],
  [`${CLONE} promoted-max=1 master-max=2`, /^master-max=2 has no effect.*meta dbs set promoted-max VALUE/],
] as const)
  test(`the health of: ${text}`, () => {
    const flaws = listUnsafeSettings(readClusterStatus({ cib: createCib(text), now }));
    assert.match(flaws.map(flaw => flaw.message).join(), message);
  });
