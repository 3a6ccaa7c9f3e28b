/** Copies secrets to the other nodes: over ssh or, if several nodes run on this host, to their folders. */
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { NODE_FOLDER_VARIABLE, pathsOf } from '../../core/model/node-paths.ts';
import { SecretStore } from '../../system/secrets/secret-store.ts';
import { describeFailure, type HostResult, quoteForShell } from '../../system/ssh/host-command.ts';
import { writeHostFile } from '../../system/ssh/host-files.ts';
import { runCommand } from '../../system/ssh/run-command.ts';
import { findNodeFolders } from './node-folders.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** The stores of all nodes on this host; the local node's is the first. */
export function findLocalStores(environment: Environment): readonly [SecretStore, ...SecretStore[]] {
  const createStore = (folder: string | undefined) => new SecretStore(pathsOf(folder).secretFolder);
  const [first, ...others] = findNodeFolders(environment);
  return [createStore(first ?? environment[NODE_FOLDER_VARIABLE]), ...others.map(createStore)];
}

/** Makes files on other hosts equal to those of this host. Returns the reason for each host where this failed. */
export async function copyFiles(
  hosts: readonly string[],
  paths: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  const results = await Promise.all(hosts.map(host => copyToHost(host, paths)));
  return new Map(
    results.flatMap((result, index): [string, string][] =>
      result.status === 0 ? [] : [[hosts[index] as string, describeFailure(result)]],
    ),
  );
}

async function copyToHost(host: string, paths: readonly string[]): Promise<HostResult> {
  let result: HostResult = { status: 0, output: '', errors: '' };
  for (const path of paths) {
    result = existsSync(path)
      ? await writeHostFile(runCommand, { host, path, content: readFileSync(path), mode: '600' })
      : await runCommand({ host, script: `rm -f -- ${quoteForShell(path)}` });
    if (result.status !== 0) return result;
  }
  return result;
}

/** All files of a store. */
const listFiles = ({ folder }: SecretStore): readonly string[] =>
  existsSync(folder)
    ? readdirSync(folder, { recursive: true, withFileTypes: true })
        .filter(entry => entry.isFile())
        .map(entry => join(entry.parentPath, entry.name))
    : [];

/** Replaces the store on other hosts. */
export async function copyStore(
  hosts: readonly string[],
  store: SecretStore,
): Promise<ReadonlyMap<string, string>> {
  await Promise.all(
    hosts.map(host => runCommand({ host, script: `rm -rf -- ${quoteForShell(store.folder)}` })),
  );
  return copyFiles(hosts, listFiles(store));
}

/** Replaces a store by another one on this host. */
export function replaceStore(store: SecretStore, source: SecretStore): void {
  rmSync(store.folder, { recursive: true, force: true });
  for (const file of listFiles(source)) {
    const [resource = '', parameter = ''] = relative(source.folder, file).split('/');
    const reading = source.read({ resource, parameter });
    if (reading.ok) store.write({ resource, parameter }, reading.value);
  }
}
