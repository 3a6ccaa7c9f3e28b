/** With `set -o pipefail`, a script must notice a command that has ended early because its reader has gone. */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { createTestFolder } from '../support/hosts/test-folder.ts';

const BIN = join(import.meta.dirname, '../../bin');
const CIB = execFileSync(join(BIN, 'cibadmin'), ['--empty'], { encoding: 'utf8' });

for (const { command, usesStdin } of [
  { command: 'cibadmin --query', usesStdin: false },
  { command: 'crm configure show xml', usesStdin: false },
  { command: 'crm_attribute --name maintenance-mode --update true', usesStdin: true },
]) {
  test(`${command} exits with 141 if its pipe is closed`, async context => {
    const file = join(createTestFolder(context), 'cib.xml');
    writeFileSync(file, CIB);

    const [name = '', ...words] = command.split(' ');
    const tool = spawn(join(BIN, name), words, { env: { ...process.env, CIB_file: usesStdin ? '-' : file } });
    tool.stdout.destroy();
    tool.stdin.end(usesStdin ? CIB : undefined);

    const [errors, [status]] = await Promise.all([text(tool.stderr), once(tool, 'exit')]);
    assert.deepEqual({ errors, status }, { errors: '', status: 141 });
  });
}
