import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AgentOutputs } from './agent-outputs.ts';
import { OUTPUT_GAP } from './agent-process.ts';

const listTexts = (outputs: AgentOutputs, primitive: string) =>
  outputs.listLines(primitive).map(({ text }) => text);

test('later monitors replace each other, and not the output of the failure', () => {
  const outputs = new AgentOutputs();
  outputs.add(
    { resource: 'web:1', action: 'monitor' },
    { status: 1, stdout: 'a\r\nb\n', stderr: '\x1b[31mbroken\x1b[0m\n' },
  );
  outputs.add({ resource: 'web:1', action: 'stop' }, { status: 0, stdout: '', stderr: '\n' });
  outputs.add({ resource: 'db', action: 'start' }, { signal: 'SIGTERM', stdout: 'waiting', stderr: '' });
  for (let run = 1; run <= 1000; run += 1)
    outputs.add({ resource: 'web:1', action: 'monitor' }, { status: 0, stdout: `run ${run}`, stderr: '' });

  assert.deepEqual(listTexts(outputs, 'web'), [
    ...['monitor of web:1 ended with exit status 1:', '  a', '  b', '  broken'],
    ...['monitor of web:1 ended with exit status 0:', '  run 1000'],
  ]);
  assert.deepEqual(listTexts(outputs, 'db'), ['start of db ended with signal SIGTERM:', '  waiting']);
});

test('the parts of a secret at the gap of a long output are left out', () => {
  const outputs = new AgentOutputs();
  const stderr = `first\nhunt${OUTPUT_GAP}er2 and more\nlast\n`;
  outputs.add({ resource: 'web', action: 'start' }, { status: 1, stdout: '', stderr });
  assert.deepEqual(listTexts(outputs, 'web').slice(1), ['  [earlier output is left out]', '  last']);
});

test('the outputs of many resources have a common limit, and the oldest go first', () => {
  const outputs = new AgentOutputs();
  for (let i = 0; i < 200; i += 1)
    outputs.add(
      { resource: `r${i}`, action: 'start' },
      { status: 1, stdout: '123456789\n'.repeat(5000), stderr: '' },
    );
  assert.deepEqual(listTexts(outputs, 'r0'), []);
  assert.equal(listTexts(outputs, 'r199').length, 801);
});
