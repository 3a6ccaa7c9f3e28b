/**
 * After a failed start, a person may copy the data to a larger disk. PostgreSQL starts on half of such a copy, and its writes then
 * destroy rows on each standby. No file shows that the copy is complete, so only a person's command starts replaced data.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import type { Context } from './context.ts';
import { hasUsableData, readSideFile, updateSideFile } from './data-folder.ts';
import type { Instance } from './instance.ts';
import { readBackupSign } from './manual-work.ts';

/** PostgreSQL changes its control file in place. A file system that lacks the time of birth reports 0, or that of the last change. */
function identifyData({ data }: Instance): string {
  const control = statSync(join(data, 'global/pg_control'), { throwIfNoEntry: false });
  const version = statSync(join(data, 'PG_VERSION'), { throwIfNoEntry: false });
  return `${control?.ino} ${version?.ino} ${version?.birthtimeMs}`;
}

export const rememberData = (instance: Instance): void =>
  updateSideFile(instance, 'started-files', identifyData(instance));

export async function checkSameData({ instance, cluster }: Context): Promise<void> {
  const known = readSideFile(instance, 'started-files');
  if (known === undefined || !hasUsableData(instance) || known === identifyData(instance)) return;
  // The backup tools write the control file last.
  if (readBackupSign(instance.data) !== undefined || !(await cluster.isUnaskedAttempt())) return;
  throw new Error(
    `the files in ${instance.data} were replaced: when they are complete, clean up the resource`,
  );
}
