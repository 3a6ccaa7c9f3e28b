/** The record of events has no passwords and no large changes. The last CIBs on this node's disk have both, for root. */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isBackupFile, LIVE_FILE } from '../../core/cib/files/store.ts';
import { versionOf } from '../../core/cib/version.ts';
import { NODE_FOLDER_VARIABLE, pathsOf } from '../../core/model/node-paths.ts';
import type { Difference } from '../../planning/base/statements.ts';
import { listExactDifferences, type RecordedChange } from '../../planning/procedures/undo.ts';
import { readXmlFile } from '../../system/input-file.ts';
import type { Session } from '../session/session.ts';

/** Between an event and the write of its CIB: the delay of the disk, and the difference between the clocks of two nodes. */
const MAX_DELAY_MS = 10_000;

/** Nothing unless two consecutive versions differ in exactly the objects of the change, and the later one is from its time. */
export function findSavedDifferences(
  session: Session,
  change: RecordedChange,
): readonly Difference[] | undefined {
  const files = listFiles(pathsOf(session.environment[NODE_FOLDER_VARIABLE]).cibFolder);
  const subjects = change.subjects.toSorted().join();
  const getDistance = ({ time }: { readonly time: number }) => Math.abs(time - change.time);
  const candidates = files
    .map((file, i) => ({ ...file, previous: files[i - 1] }))
    .filter(file => getDistance(file) <= MAX_DELAY_MS)
    .sort((left, right) => getDistance(left) - getDistance(right));
  for (const { path, previous } of candidates) {
    const [before, after] = [previous && readXmlFile(previous.path), readXmlFile(path)];
    if (!before?.ok || !after.ok || versionOf(after.root).epoch !== versionOf(before.root).epoch + 1)
      continue;
    const differences = listExactDifferences(before.root, after.root);
    if (
      differences
        .map(({ id }) => id.replace(/^\S+ /, ''))
        .sort()
        .join() === subjects
    )
      return differences;
  }
  return undefined;
}

/** The oldest first. */
function listFiles(folder: string): readonly { readonly path: string; readonly time: number }[] {
  try {
    return readdirSync(folder)
      .filter(name => name === LIVE_FILE || isBackupFile(name))
      .map(name => ({ path: join(folder, name), time: statSync(join(folder, name)).mtimeMs }))
      .sort((left, right) => left.time - right.time);
  } catch {
    return [];
  }
}
