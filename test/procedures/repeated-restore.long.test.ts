/** A restore is killed or interrupted at each of its steps, and the same command then gets a backup with another secret. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { formatBackup, parseBackup } from '../../src/crmsh/procedures/backup-file.ts';
import { withTemporaryFolder } from '../../src/system/temporary-folder.ts';
import { Injector, Killed } from '../support/hosts/procedure-sweep.ts';
import { PROCEDURES, SECRET } from './scenarios.ts';
import { isInShare } from './share.ts';
import { Trial } from './trial.ts';

const SPACING = 4;

function changeSecret(file: string, secret: string): void {
  const backup = parseBackup(readFileSync(file, 'utf8'));
  const hosts = backup.hosts.map(host => ({
    ...host,
    files: host.files.map(saved => (saved.path === SECRET ? { ...saved, content: btoa(secret) } : saved)),
  }));
  writeFileSync(file, formatBackup({ ...backup, hosts }));
}

async function restore(procedure: string, file: string, injector: Injector): Promise<Trial> {
  const trial = new Trial(2);
  await PROCEDURES[procedure].prepare(trial, async () => undefined, file);
  trial.injector = injector;
  await trial.crm(`cluster restore ${file}`).catch(error => assert.ok(error instanceof Killed, error));
  return trial;
}

for (const procedure of ['restore', 'restore on new hosts'])
  for (const fault of ['interruption', 'kill'])
    test(`${procedure}: after the ${fault} at any step, the repetition gives each host the present secret`, context =>
      withTemporaryFolder(async folder => {
        context.mock.timers.enable({ apis: ['setInterval'] });
        const file = join(folder, 'backup');
        const recorder = new Injector();
        await restore(procedure, file, recorder);
        assert.ok(recorder.steps.size > 4);

        for (const step of recorder.steps.keys().filter(key => isInShare(procedure + fault + key, SPACING))) {
          const trial = await restore(procedure, file, new Injector({ fault, isAt: key => key === step }));
          trial.injector = new Injector();
          trial.pass(60);

          changeSecret(file, 'marlin');
          const { status, errors } = await trial.crm(`cluster restore ${file}`);
          assert.equal(status, 0, `${step}: ${errors}`);
          const secrets = trial.names.map(name => trial.files.get(`${name}:${SECRET}`));
          assert.deepEqual(secrets, ['marlin', 'marlin'], step);
        }
      }));
