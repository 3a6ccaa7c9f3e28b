import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatUnitReply } from '../../../test/support/hosts/unit-replies.ts';
import { expandArguments, getUnitPath, parseUnitProperties, UnitProperties } from './unit-properties.ts';

test('a file overrides the variables of the unit, and those of an earlier file', () => {
  const unit = parseUnitProperties(formatUnitReply('Environment=A=1 B=x=y C=1'));
  assert.deepEqual(unit.getVariables(['A=2\nC=2', 'C=3']), { A: '2', B: 'x=y', C: '3' });
});

test('a variable is a part of a word in braces, and else any number of words', () => {
  const unit = parseUnitProperties(
    formatUnitReply(`ExecStartEx=/bin/shop $A -c=\${A} $NONE $$A $constructor`),
  );
  const [command] = unit.listCommands('ExecStart');
  assert.deepEqual(expandArguments(command, { A: "a 'b c'" }), ['a', 'b c', "-c=a 'b c'", '$A']);
  assert.deepEqual(expandArguments({ ...command, flags: ['no-env-expand'] }, {}), command.words.slice(1));
});

test('a command of a systemd before 243 has its prefix and its end, too', () => {
  const unit = new UnitProperties([['ExecStop', [['/bin/stop', ['stop'], true, 0n, 0n, 0n, 0n, 7, 1, 3]]]]);
  const [{ flags, end }] = unit.listCommands('ExecStart', 'ExecStop');
  assert.deepEqual(flags, ['ignore-failure']);
  assert.deepEqual(end, { pid: 7, code: 1, status: 3 });
});

test('the object of a unit has an escaped name', () =>
  assert.equal(getUnitPath('1a_b@2.service'), '/org/freedesktop/systemd1/unit/_31a_5fb_402_2eservice'));

test('a unit without a reply has no properties', () =>
  assert.equal(parseUnitProperties('').has('Id'), false));
