import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { load } from '../../../test/support/clusters/paper-cluster.ts';
import { define, now, RUNNING, remove } from '../../../test/support/clusters/planning-fixture.ts';
import { createBench } from '../../../test/support/data/shell-fixture.ts';
import { isExpectedFailure } from '../../core/base/failure.ts';
import { findLimit } from '../../core/cib/access/permissions.ts';
import { emptyCib } from '../../core/cib/empty.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { createToken, readTokens } from '../../web/tokens.ts';
import { mergeFile } from '../apply/merge-file.ts';
import { applyChange, formatText } from '../change.ts';
import { createPlan } from '../plan.ts';
import { restoreConfiguration } from '../procedures/restore/restore.ts';
import { listExactDifferences, undoDifferences } from '../procedures/undo.ts';

const LIMIT = 'role haclient-limit read xpath:/cib\n';

const defineToken = (name: string): string =>
  createToken({ name, role: 'view', expires: '2999-01-01T00:00:00Z', networks: [] }).statement;

/** Since the copy, `revoked` has been revoked, `renewed` has got another secret, and `new` and the limit have been added. */
const SAVED = load(RUNNING, `${defineToken('revoked')}${defineToken('renewed')}`);
const PRESENT = load(RUNNING, `${defineToken('renewed')}${defineToken('new')}${LIMIT}`);

function assertPresentTokens(cib: XmlElement, warnings: readonly string[] = []): void {
  assert.deepEqual(readTokens(cib), readTokens(PRESENT));
  assert.match(
    warnings.join('\n'),
    /left out: token-re\w+, token-re\w+;.*\n.*stay as they are: token-renewed, token-new;/,
  );
}

test('a restore keeps the present tokens and the limit, and names them', () => {
  const { cib, warnings } = restoreConfiguration(PRESENT, SAVED);
  assertPresentTokens(cib, warnings);
  assert.equal(findLimit(cib), findLimit(PRESENT));
  assert.match(warnings.join(), /crm configure delete haclient-limit/);
});

test('a text of the page or the API keeps them, too', () => {
  for (const part of ['text', 'update']) {
    const { cib, warnings } = applyChange(PRESENT, { [part]: formatText(SAVED) }, now);
    assert.deepEqual(readTokens(cib), readTokens(PRESENT));
    assert.ok(findLimit(cib));
    assert.match(warnings[0]?.message ?? '', /left out: token-re/);
  }
});

test('the shell loads no token, and only "delete" lifts the limit', async context => {
  const { crm, createShell, file, takeErrors } = createBench(context);
  const readRoles = () =>
    readFileSync(file, 'utf8')
      .match(/(?<=<acl_role id=")[^"]+/g)
      ?.sort() ?? [];
  writeFileSync(
    file,
    formatXml(load(emptyCib({ schema: 'pacemaker-3.9' }), `${defineToken('present')}${LIMIT}`)),
  );

  for (const method of ['replace', 'push', 'update']) {
    const shell = createShell(defineToken('revoked'));
    shell.session.isSingleCommand = true;
    assert.ok(await shell.executeWords(['configure', 'load', method, '-']));
    assert.deepEqual(readRoles(), ['haclient-limit', 'token-present']);
    assert.match(takeErrors(), /left out: token-revoked/);
  }

  assert.ok(await crm('configure', 'erase'));
  assert.deepEqual(readRoles(), ['haclient-limit']);
  assert.match(takeErrors(), /haclient-limit stays/);

  assert.ok(await crm('configure', 'delete', 'haclient-limit'));
  assert.deepEqual(readRoles(), []);
});

test('the deletion of the limit is a risk', () => {
  const { risks } = createPlan({ cib: PRESENT, now }, remove(PRESENT, 'haclient-limit'));
  assert.deepEqual(
    risks.map(({ object }) => object),
    ['haclient-limit'],
  );
});

test('an undo neither creates nor deletes a token', () => {
  const result = undoDifferences(PRESENT, listExactDifferences(SAVED, PRESENT), { areExact: true });
  assert.ok(!isExpectedFailure(result));
  assertPresentTokens(result.cib, result.warnings);
});

test('the limit outlasts the file that has set it, and the next application changes nothing', () => {
  const applied = mergeFile(RUNNING, { text: `${define('web')}${LIMIT}` }).cib;
  const { cib, kept } = mergeFile(applied, { text: define('web') });

  assert.ok(findLimit(cib));
  assert.ok(kept.includes('role haclient-limit'));
  assert.equal(mergeFile(cib, { text: define('web') }).cib, cib);
});
