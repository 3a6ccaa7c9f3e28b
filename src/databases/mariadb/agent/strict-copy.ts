/**
 * With `strict`, commits wait for a standby. If the only candidate needs a new copy, its backup would wait for those commits for ever. They
 * cannot be released, and only a kill ends them. So the primary is restarted once, and refuses writes until it has a standby.
 */
import type { Client } from '../client.ts';
import { deleteSideFile, readSideFile, writeSideFile } from '../side-files.ts';
import type { Reading } from './cluster.ts';
import { type Context, ServerFault } from './context.ts';
import type { PrimaryFacts } from './semi-sync.ts';
import { admitWrites } from './sessions.ts';

const needsCopy = ({ state }: Reading['peers'][number]): boolean =>
  state === 'empty' || state === 'repairing';

/** Throws if the primary must be restarted. */
export function checkCopyIsPossible(
  { instance, isStrict }: Context,
  { record, peers }: Reading,
  facts: PrimaryFacts,
): void {
  const isRequested = peers.some(({ copyRequest }) => copyRequest !== undefined);
  const hasCandidate = record?.standby !== undefined || peers.some(({ source }) => source !== undefined);
  if (!isStrict || !isRequested || hasCandidate || !facts.hasWaitingCommits) return;

  writeSideFile(instance, 'awaits-copy', true);
  throw new ServerFault('commits wait for a standby, and would keep that from getting its new copy');
}

/** For a promotion. At the set-up, all other nodes need a copy. */
export function mustWaitForCopy({ instance, isStrict }: Context, { peers }: Reading): boolean {
  const wasRestarted = readSideFile(instance, 'awaits-copy') !== undefined;
  return isStrict && (wasRestarted || (peers.length > 0 && peers.every(needsCopy)));
}

export const forgetRestart = ({ instance }: Context): void => deleteSideFile(instance, 'awaits-copy');

export async function endWaitForCopy(
  { run, isStrict }: Context,
  client: Client,
  { record }: Reading,
): Promise<void> {
  if (!run.state?.waitsForCopy || (isStrict && record?.standby === undefined)) return;
  await admitWrites(client);
  run.update({ waitsForCopy: false });
}
