import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hideSecrets } from '../../../planning/base/secrets.ts';
import { applyChange, formatText } from '../../../planning/change.ts';
import { emptyCib } from '../../cib/empty.ts';

const load = (text: string, cib = emptyCib()) => applyChange(cib, { update: text }, 0);

/** Loads a text, then its edited form with hidden values. */
function reload(text: string, edit = (hidden: string) => hidden) {
  const { cib, problems } = load(text);
  assert.deepEqual(problems, []);
  const hidden = formatText(hideSecrets(cib));
  assert.doesNotMatch(hidden, /s3c/);
  const result = load(edit(hidden), cib);
  return { before: formatText(cib), after: formatText(result.cib), problems: result.problems };
}

const TWO_SETS = 'primitive a Dummy params 2: rule #uname eq x passwd=s3c1 params 1: passwd=s3c2';

test('each hidden value returns to its own element', () => {
  for (const text of [
    TWO_SETS,
    'primitive a Dummy params rule #uname eq x passwd=s3c1 params rule #uname eq y passwd=s3c2',
    'primitive a Dummy params passwd=s3c1 meta passwd=s3c2 op monitor interval=5s passwd=s3c3',
    'alert a "/bin/true" to { one attributes token=s3c1 } to { two attributes token=s3c2 }',
    'alert a "/bin/true" to { "https://jo:s3c1@one/" } to { "https://jo:s3c2@two/?token=s3c3" }',
    'primitive a Dummy params hexadecimal_kg=s3c1 db_pass=s3c2 options="user=jo,password=s3c3,ro" args="--password s3c4 -v"',
  ]) {
    const { before, after, problems } = reload(text);
    assert.deepEqual([after, problems], [before, []]);
  }
});

test('a hidden value follows its recipient or set when others are deleted or come first', () => {
  const alert = 'alert a "/bin/true" to { one attributes token=s3c1 } to { two attributes token=s3c2 }';
  assert.match(
    reload(alert, () => 'alert a "/bin/true" to { two attributes token="******" }').after,
    /two.*s3c2/s,
  );
  const swapped = 'primitive a Dummy params 1: passwd="******" params 2: rule #uname eq x passwd="******"';
  assert.match(reload(TWO_SETS, () => swapped).after, /s3c2.*eq x.*s3c1/s);
});

test('the text around a hidden password can be edited', () => {
  const { after } = reload('primitive a Dummy params options="password=s3c1,ro"', text =>
    text.replace(',ro', ',rw'),
  );
  assert.match(after, /password=s3c1,rw/);
});

test('a hidden value that could be either of two is refused', () => {
  const { before, after, problems } = reload(TWO_SETS, text => text.replace('eq x', 'eq y'));
  assert.equal(after, before);
  assert.match(problems[0].message, /several stored values/);
});

const CHAT = 'alert a "/bin/true" to "https://chat.example/s3c1"';

for (const [title, text, earlier] of [
  [
    'recipient',
    CHAT,
    'alert a "/bin/true" to "https://chat.example/******" to "https://chat.example/******"',
  ],
  [
    'recipient with a timeout',
    CHAT,
    'alert a "/bin/true" to "https://chat.example/******" to { "https://chat.example/******" meta timeout=9s }',
  ],
  ['set', 'primitive a Dummy params 1: passwd=s3c2', TWO_SETS.replace(/s3c\d/g, '******')],
])
  test(`the mask of a deleted ${title} does not get the secret of the remaining one`, () => {
    const { before, after, problems } = reload(text, () => earlier);
    assert.equal(after, before);
    assert.match(problems[0].message, /no stored value/);
  });

test('a moved recipient with a new timeout keeps its URL beside an unchanged one on its host', () => {
  const { after } = reload(
    'alert a "/bin/true" to { "https://chat.example/s3c1" meta timeout=1s } to "https://chat.example/s3c2"',
    () =>
      'alert a "/bin/true" to { "https://chat.example/******" meta timeout=2s } to { "https://chat.example/******" meta timeout=1s }',
  );
  assert.match(after, /s3c2.*timeout=2s.*s3c1.*timeout=1s/s);
});
