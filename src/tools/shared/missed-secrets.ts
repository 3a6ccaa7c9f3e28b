/**
 * A node that is absent misses the new value of a secret. `cibsecret sync` on that node would then replace the new value on all others. So
 * each node that has the value keeps the names of the nodes that lack it, in the file `PARAMETER.missed` beside it.
 */
import { rmSync } from 'node:fs';
import { replaceFileSync } from '../../system/replace-file.ts';
import type { SecretStore } from '../../system/secrets/secret-store.ts';
import { quoteForShell } from '../../system/ssh/host-command.ts';
import { runCommand } from '../../system/ssh/run-command.ts';
import { type CopyFailures, copyFiles, listFiles, type SecretHost } from './copy-secrets.ts';

const SUFFIX = '.missed';

export const nameMissList = (secretPath: string): string => `${secretPath}${SUFFIX}`;

/** Replaces the lists, here and on each host that has got the values. */
export async function recordMisses(
  hosts: readonly SecretHost[],
  lists: readonly string[],
  failures: CopyFailures,
): Promise<void> {
  for (const path of lists) {
    if (failures.size === 0) rmSync(path, { force: true });
    else replaceFileSync(path, `${[...failures.keys()].join('\n')}\n`);
  }
  await copyFiles(
    hosts.filter(({ name }) => !failures.has(name)),
    lists,
  );
}

export const listMissLists = (store: SecretStore): readonly string[] =>
  listFiles(store).filter(path => path.endsWith(SUFFIX));

interface MissedSecrets {
  readonly host: string;
  readonly paths: readonly string[];
}

/** The values that `node` has missed. Each is listed once, under the first host that has it. */
export async function listMissedSecrets(
  hosts: readonly SecretHost[],
  { folder }: SecretStore,
  node: string,
): Promise<readonly MissedSecrets[]> {
  const script = `grep -rlxF --include='*${SUFFIX}' -e ${quoteForShell(node)} ${quoteForShell(folder)}`;
  const answers = await Promise.all(
    hosts.flatMap(({ name, addresses }) =>
      addresses.map(async host => ({ name, result: await runCommand({ host, script }) })),
    ),
  );

  const hostByPath = new Map<string, string>();
  for (const { name, result } of answers.filter(answer => answer.result.status === 0)) {
    const lists = result.output.split('\n').filter(line => line.endsWith(SUFFIX));
    for (const list of lists.toSorted()) hostByPath.getOrInsert(list.slice(0, -SUFFIX.length), name);
  }
  const groups = Map.groupBy(hostByPath, ([, host]) => host);
  return [...groups].map(([host, entries]) => ({ host, paths: entries.map(([path]) => path) }));
}
