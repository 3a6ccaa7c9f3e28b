/** Constraints keep their meaning when the shell groups, clones, deletes and renames their resources. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { createBench } from '../../../../test/support/data/shell-fixture.ts';
import { formatConfiguration } from '../../../core/crm-language/format/format-configuration.ts';
import { formatXml } from '../../../core/xml/format.ts';

/** Executes the statements, separated by `;`, after the primitives a, b, x and z. */
async function execute(context: TestContext, script: string) {
  const { createShell, takeErrors } = createBench(context);
  const shell = createShell();
  shell.session.options.checkFrequency = 'never';
  const primitives = ['a', 'b', 'x', 'z'].map(id => `primitive ${id} Dummy`);
  const lines = ['configure', ...primitives, ...script.split('; ')];
  for (const line of lines.slice(0, -1)) assert.ok(await shell.executeLine(line), takeErrors());
  const before = shell.session.draft?.cib;
  takeErrors();
  const ok = await shell.executeLine(lines.at(-1) ?? '');
  const { cib } = shell.session.draft ?? assert.fail();
  const messages = takeErrors();
  if (ok) assert.ok(await shell.executeLine('verify'), takeErrors());
  else assert.equal(formatXml(cib), formatXml(before ?? cib));
  const isIncluded = ({ kind }) => !['primitive', 'group', 'clone', 'ms'].includes(kind);
  const text = formatConfiguration(cib, { isIncluded })
    .replaceAll(' \\\n\t', ' ')
    .trim()
    .replaceAll('\n', '; ');
  return { ok, messages, text, xml: formatXml(cib) };
}

const EDITS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'constraints between the members of a new group stay with the members': {
    'order o a b; colocation c inf: b a; group g a b': 'colocation c inf: b a; order o a b',
    'order o a b x; group g a b': 'order o a b x',
  },
  'a constraint moves to a new group only if it means the same there': {
    'order o x a; order p b z; location l a 5: n; group g a b': 'location l g 5: n; order o x g; order p g z',
    'order o a x; order p x b; location l b -inf: n; group g a b':
      'location l b -inf: n; order o a x; order p x b',
    'colocation c inf: a x; colocation d inf: z b; group g a b':
      'colocation c inf: g x; colocation d inf: z g',
    'colocation c inf: b x; colocation d inf: z a; group g a b':
      'colocation c inf: b x; colocation d inf: z a',
  },
  'constraints move to a clone, and those inside it are deleted': {
    'order o a:promote x:start; ms m a': 'order o m:promote x:start',
    'order o a b; order p a b x; colocation c inf: z a; group g a b; clone k g':
      'colocation c inf: z k; order p ( k x sequential=true )',
    'group g a b; clone k g; order o k z; location l z 5: n; modgroup g add z': 'location l k 5: n',
  },
  'a constraint between a group and its new member becomes one between members': {
    'group g a b; order o g z; colocation c inf: z g; modgroup g add z': 'colocation c inf: z a; order o b z',
    'group g a b; order o z g; modgroup g add z before a': 'order o z a',
  },
  'each member of a deleted group gets its constraints': {
    'group g a b; order o g x; location l g rule -inf: not_defined p; delete g':
      'location l a rule -inf: not_defined p; location l-b b rule -inf: not_defined p; order o a x; order o-b b x',
    'group g a b; order o x g z; tag t g; delete g': 'tag t a b; order o x a b z',
    'group g a b; order o [ g x ] z; colocation c -inf: g x z; delete g':
      'colocation c -inf: a x z; order o [ b x ] z',
    'group g a b; order o a g; delete g': 'order o a b',
    'group g a b; clone k g; order o k x; delete k g a': 'order o b x',
  },
  'after the deletion of a promotable clone, no constraint waits for a promotion': {
    'ms m a; order o m:promote x:start; colocation c inf: x m:Promoted; location l m role=Promoted 5: n; delete m':
      'colocation c inf: x a; order o a:start x:start',
    'ms m a; ms n b; order o m:promote n; delete m': 'order o a:start n:promote',
  },
  'the remaining members of resource sets keep their actions': {
    'ms m a; order o m:promote x z; delete z': 'order o m:promote x:start',
  },
  'a new name reaches all references': {
    'location cli-ban-a-on-n a -inf: n; role r read ref:a write xpath:"//*[@id=\'a\']"; acl_target a r; rename a y':
      'location cli-ban-y-on-n y -inf: n; role r read ref:y write xpath:"//*[@id=\'y\']"; acl_target a r',
    'primitive far ocf:pacemaker:remote; location l a 5: far; location m b rule 5: #uname eq far; rename far near':
      'location l a 5: near; location m b rule 5: #uname eq near',
  },
};

for (const [title, scripts] of Object.entries(EDITS)) {
  test(title, async context => {
    for (const [script, expected] of Object.entries(scripts)) {
      const { ok, messages, text } = await execute(context, script);
      assert.ok(ok, messages);
      assert.equal(text, expected, script);
    }
  });
}

test('an edit after which a constraint could never hold is refused, and names the constraint', async context => {
  for (const script of [
    'order o b a; group g a b',
    'order o b x a; group g a b',
    'order o b:start x:start; order p x a; group g a b',
    'colocation o -inf: a b; group g a b',
    'group g a b; order o z g; modgroup g add z',
    'group g a b; colocation o -inf: z g; modgroup g add z',
    'group g a b; order o g x; order p x z; modgroup g add z',
    'order o a x; order p x b; group g a b; clone k g',
  ]) {
    const { ok, messages } = await execute(context, script);
    assert.equal(ok, false, script);
    assert.match(messages, /[,;] o (is part of a loop|separates members)/, script);
  }
});

test('verify warns about a loop of orderings, but not about the constraints that only follow it', async context => {
  const { messages } = await execute(context, 'order o a a; order p a b; verify');
  assert.equal(messages, 'WARNING: o: is part of a loop of orderings, whose resources cannot start\n');
});

test('rename follows id-ref, and warns if a pattern selects other resources', async context => {
  const script =
    'primitive p Dummy params f=1; primitive q Dummy params $id-ref=p; location l /^p/ 5: n; rename p y';
  const { xml, messages } = await execute(context, script);
  assert.match(xml, /id-ref="y-instance_attributes"/);
  assert.equal(messages, 'WARNING: the pattern of l no longer selects y\n');
});

test('a remote node has the id of its connection', async context => {
  const { xml } = await execute(
    context,
    'primitive far ocf:pacemaker:remote; node far:remote attributes rack=1',
  );
  assert.match(xml, /<node uname="far" type="remote" id="far">/);
});

test('set finds an operation by its interval in any unit, and an object with a dot in its id', async context => {
  const script =
    'primitive p.q Dummy op monitor interval=30 op monitor interval=60 timeout=1; set p.q.monitor.1min.timeout 44';
  assert.match((await execute(context, script)).xml, /interval="60" timeout="44"/);
});
