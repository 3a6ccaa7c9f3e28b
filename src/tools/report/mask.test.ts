import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { maskFiles } from '../../../test/support/hosts/masked-report.ts';
import { parseNamePattern } from './mask.ts';

const formatJournal = (lines: readonly string[]): string =>
  lines.map(line => `Jan 03 08:00:00 prod-db-node01 ${line}\n`).join('');

test('the journal loses all that the error line of a unit hides, and keeps the lines of the cluster', async context => {
  const ofCluster = [
    'corosync[5]: [TOTEM ] Token has not been received in 2250 ms',
    'SAPHana(rsc_SAPHana_HA1_HDB00)[6]: INFO: rsc_SAPHana_HA1_HDB00 runs',
  ];
  const ofService = ['shop[7]: the password is open sesame', 'shop[7]: rejected sk_live_4eC39HqLyjWD'];
  const files = await maskFiles(context, { 'journal.log': formatJournal([...ofCluster, ...ofService]) });
  const hidden = ['shop[7]: the password ****', 'shop[7]: rejected ****'];
  assert.equal(files['journal.log'], formatJournal([...ofCluster, ...hidden]));
});

test('the key in the URL of a recipient is masked in the CIB, and in an old log', async context => {
  const url = 'https://pager.example.org/integration/7c41e09b5a3d/enqueue';
  const files = await maskFiles(context, {
    'cib.xml': `<cib><alert id="pager"><recipient id="first" value="${url}"/></alert></cib>`,
    'journal.log': formatJournal([`pacemaker-execd[5]: alert pager to ${url} printed: no key 7c41e09b5a3d`]),
  });

  assert.match(files['cib.xml'], /value="https:\/\/pager.example.org\/\*{4}"/);
  assert.match(
    files['journal.log'],
    /alert pager to https:\/\/pager.example.org\/\*{4} printed: no key \*{4}\n/,
  );
});

test('a file with settings keeps the times of Corosync', async context => {
  const totem = 'totem {\n\ttoken: 3000\n\ttoken_coefficient: 650\n}\n';
  const files = await maskFiles(context, { 'corosync.conf': `${totem}password: open sesame\n` });
  assert.equal(files['corosync.conf'], `${totem}password: ****\n`);
});

test('a value with several lines is masked in the crm syntax', async context => {
  const files = await maskFiles(context, { 'cib.txt': 'params private_key="one\ntwo" a=1\n' });
  assert.equal(files['cib.txt'], 'params private_key=**** a=1\n');
});

test('a compressed scheduler input is masked, and keeps the names of its private parameters', {
  skip: spawnSync('bzip2', ['--help']).error !== undefined && 'bzip2 is not installed',
}, async context => {
  const formatInput = (value: string): string =>
    `<cib><nvpair name="passwd" value="${value}"/><lrm_rsc_op op-secure-params=" passwd password "/></cib>`;
  const name = 'pengine/pe-input-1.bz2';
  const { folder } = await maskFiles(context, {
    [name]: execFileSync('bzip2', { input: formatInput('plum') }),
  });
  assert.equal(execFileSync('bzip2', ['-dc', join(folder, name)]).toString(), formatInput('****'));
});

test('a large scheduler input, which has gzip, is masked', async context => {
  const formatInput = (value: string): string => `<cib><nvpair name="passwd" value="${value}"/></cib>`;
  const name = 'pengine/pe-input-1.gz';
  const { folder } = await maskFiles(context, {
    [name]: execFileSync('gzip', { input: formatInput('plum') }),
  });
  assert.equal(execFileSync('gzip', ['-dc', join(folder, name)]).toString(), formatInput('****'));
});

test('--mask takes a POSIX expression for further names', async context => {
  const files = await maskFiles(
    context,
    { 'cib.xml': '<nvpair name="user1" value="bob"/>', 'cib.txt': 'a user1=bob ip=1' },
    { maskedNames: [parseNamePattern('us.*[[:digit:]]') ?? ''] },
  );
  assert.equal(files['cib.xml'], '<nvpair name="user1" value="****"/>');
  assert.equal(files['cib.txt'], 'a user1=**** ip=1');
  assert.equal(parseNamePattern('user('), undefined);
});
