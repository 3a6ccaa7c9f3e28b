/** The same secrets, through every output. */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { createProcedureBench, SERVICES } from '../../../test/support/clusters/procedure-fixture.ts';
import { startServer } from '../../../test/support/clusters/simulated-server.ts';
import { createBench } from '../../../test/support/data/shell-fixture.ts';
import { maskFiles } from '../../../test/support/hosts/masked-report.ts';
import { createSecretFilter } from '../../host/agents/secret-filter.ts';
import { hideSecrets } from '../../planning/base/secrets.ts';
import { applyChange, formatText } from '../../planning/change.ts';
import { readXml } from '../../planning/planner.ts';
import { createCib } from '../../playground/example.ts';
import { quote } from '../crm-language/words.ts';
import { decodeEvents, encodeEvents } from '../messages/recorder.ts';
import { formatXml } from '../xml/format.ts';
import { hasSecret, hideInOutput, hideInText, hideValue } from './secrets.ts';

const SECRETS = {
  passwd: 'plum1 and "plum2"',
  secret_key: 'plum3,plum4',
  API_KEY: 'plum5',
  db_pass: 'plum6<plum7',
  community: 'plum8',
  webhook_header: 'X-Own: plum9',
  header: 'Authorization: Bearer plum10',
  basic: 'authorization: Basic plum11==',
  gitlab: 'PRIVATE-TOKEN: plum12',
  url: 'https://jo:plum13@db.example.org/?a=1&api_key=plum14',
  hook: 'https://hooks.example.org/services/T1/plum15plum15plum15plum15',
  options: 'user=jo,password=plum16,ro',
  dsn: "host=db password='plum17 plum18'",
  args: '--token plum19 --password "plum20 plum21" -v',
};
const PAIRS = Object.entries(SECRETS).map(([name, value]) => `${name}=${quote(value)}`);
const TEXT = `primitive shop ocf:pacemaker:Dummy params fake=visible ${PAIRS.join(' ')}
alert visible /bin/true attributes ${PAIRS.join(' ')} to ${quote(SECRETS.url)} to ${quote(SECRETS.hook)}\n`;

function assertHidden(output: unknown, name: string): void {
  const text = typeof output === 'string' ? output : JSON.stringify(output);
  assert.match(text, /visible/, name);
  assert.deepEqual(text.match(/.{0,20}plum\d+/g), null, name);
}

test('the plans, the history and the export of the shell have no secret', async context => {
  const { crm, cluster } = createProcedureBench(context, SERVICES);
  const file = `${createBench(context).file}.crm`;
  writeFileSync(file, TEXT);
  for (const command of [
    `apply ${file} --check`,
    `apply ${file} --json`,
    'export',
    'configure changes',
    'configure undo --plan',
  ]) {
    assertHidden(await crm(command), command);
    cluster.run(5000);
  }
});

test('the role view reads no secret, also not in a change that an older release has recorded', async context => {
  const { call, settle, services } = await startServer(context);
  const token = await call('POST tokens', {
    body: { name: 'user', role: 'view', expires: '2100-01-01T00:00:00Z' },
  });
  assertHidden((await call('POST changes', { body: { update: TEXT } })).body, 'the plan');
  await settle();
  const headers = { Authorization: `Bearer ${token.body.secret}` };
  for (const route of [
    'configuration',
    'configuration?as=xml',
    'cib',
    'export',
    'changes',
    'history',
    'incidents',
    'alerts',
  ])
    assertHidden((await call(`GET ${route}`, { headers })).body, route);
  const event = services.history.journal.events.findLast(({ kind }) => kind === 'configuration');
  const old = { ...event, summaries: PAIRS, differences: [{ id: 'shop', before: '', after: TEXT }] };
  assertHidden(decodeEvents(encodeEvents([old])), 'an old event');
});

test('a report has no secret, and its files stay valid', async context => {
  const files = await maskFiles(context, {
    'cib.xml': formatXml(createCib(TEXT), { pretty: true }),
    'events.jsonl': JSON.stringify({ after: TEXT, summaries: PAIRS }),
    'cib.txt': TEXT,
    'pacemaker.log.extract.txt': `${TEXT}${JSON.stringify(TEXT)}\n${formatXml(createCib(TEXT))}`,
  });
  assertHidden(formatText(readXml(files['cib.xml'])), 'the CIB');
  assertHidden(JSON.parse(files['events.jsonl']), 'an event');
  for (const name of ['cib.txt', 'pacemaker.log.extract.txt']) assertHidden(files[name], name);
});

test('the output of an agent has no secret in a log, an alert or a warning', () => {
  const output = `visible\n${Object.values(SECRETS).join('\n')}\nplum10 was refused`;
  assertHidden(createSecretFilter(SECRETS)(output), 'the log');
  assertHidden(hideInOutput(output, Object.entries(SECRETS)), 'a rejection');
});

test('the draft of the page shows no secret, and the shell saves no line with one', () => {
  assertHidden(hideInText(TEXT, '••••••'), 'the draft');
  for (const pair of PAIRS)
    for (const line of [`primitive a Dummy ${pair}`, `param a set ${pair.replace('=', ' ')}`])
      assert.ok(hasSecret(line), line);
  assert.ok(!hasSecret('primitive a IPaddr2 params ip=10.0.0.1'));
});

test('a text with hidden secrets keeps them when it is hidden again and loaded', () => {
  const cib = createCib(TEXT);
  const hidden = formatText(hideSecrets(cib));
  assert.equal(hideInText(hidden), hidden);
  const loaded = applyChange(cib, { update: hidden }, 0);
  assert.deepEqual([loaded.problems, formatText(loaded.cib)], [[], formatText(cib)]);
});

test('a long password is hidden inside a word, and a short one only as a whole word', () => {
  assert.equal(hideInOutput('mysql -pswordfish', [['passwd', 'swordfish']]), 'mysql -p******');
  assert.equal(hideInOutput('ate a late meal', [['passwd', 'ate']]), '****** a late meal');
});

test('a value is hidden by its name', () => {
  assert.equal(hideValue('passwd', 'x'), '******');
  assert.equal(hideValue('user', 'x'), 'x');
});
