import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { splitMentions } from './mentions.ts';

const listActions = (text: string) => splitMentions(text).flatMap(({ action }) => action ?? []);

test('each command of a text becomes its step, and the rest stays', () => {
  const text =
    'The cluster tries again; "crm node fence n3.lan" does so now. If it is off, run stonith_admin --confirm=n3.lan.';
  assert.deepEqual(splitMentions(text), [
    { text: 'The cluster tries again; ' },
    { text: '"crm node fence n3.lan"', action: { kind: 'step', step: { verb: 'fence', subject: 'n3.lan' } } },
    { text: ' does so now. If it is off, ' },
    {
      text: 'run stonith_admin --confirm=n3.lan',
      action: { kind: 'step', step: { verb: 'confirm', subject: 'n3.lan' } },
    },
    { text: '.' },
  ]);
});

test('the maintenance of a resource is not that of a node', () =>
  assert.deepEqual(listActions('run "crm resource maintenance web on".'), [
    { kind: 'maintenance', resource: 'web' },
  ]));

test('the advice for a program that hangs has a button for its restart', () =>
  assert.deepEqual(listActions('If the program hangs, run "crm resource restart web".'), [
    { kind: 'step', step: { verb: 'restart', subject: 'web' } },
  ]));

test('a move to any node opens the choice of a node', () =>
  assert.deepEqual(listActions('run "crm resource move web NODE"'), [
    { kind: 'step', step: { verb: 'move', subject: 'web' } },
  ]));

test('the advice to switch self-healing on has a button, and names the form for a resource', () => {
  const text =
    'After "crm configure rsc_defaults self-heal=true", … needs "crm resource meta ID set self-heal true".';
  assert.deepEqual(listActions(text), [
    { kind: 'update', update: 'rsc_defaults self-heal=true' },
    { kind: 'name', words: 'self-heal=true, under “Edit” in its panel' },
  ]);
});

/** These need a terminal, or a form with several choices. The panel of a job has its own button. */
const WITHOUT_BUTTON =
  /^"crm (?:resource (?:meta|reload)|service (?:set|run)|node attribute|ra list|cluster stop|script run|cluster roll|configure default-timeouts|sbd configure) ?/;

test('each command that a finder or a reason quotes has a button, or is known to have none', () => {
  const core = join(import.meta.dirname, '../../core');
  const files = globSync(['health/*.ts', 'report/status/*.ts', 'report/explanation/*.ts'], { cwd: core });
  const commands = files
    .filter(file => !file.endsWith('.test.ts'))
    .flatMap(
      file => readFileSync(join(core, file), 'utf8').match(/"(?:crm|stonith_admin)[ _][^"\n]*"/g) ?? [],
    )
    .map(command => command.replace(/\$\{[^}]*\}/g, 'x'));

  assert.ok(commands.length > 20);
  const missing = commands.filter(
    command => listActions(command).length === 0 && !WITHOUT_BUTTON.test(command),
  );
  assert.deepEqual(missing, []);
});
