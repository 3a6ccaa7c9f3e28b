/** Copies secrets to the other nodes: over ssh or, if several nodes run on this host, to their folders. */
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { NODE_FOLDER_VARIABLE, pathsOf } from '../../core/model/node-paths.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readParameters } from '../../core/status/configuration/attribute-sets.ts';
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

/** A node on another host. */
export interface SecretHost {
  readonly name: string;
  /** The destinations for ssh, in the order of the attempts. */
  readonly addresses: readonly string[];
}

/** Members, remote nodes and guests: the executor of each reads secrets from its own disk. The nodes of a bundle have no ssh. */
export const listSecretHosts = (status: ClusterStatus): readonly SecretHost[] =>
  status.nodes.flatMap(({ name, connection }) => {
    if (connection?.parent?.kind === 'bundle') return [];
    const parameters = connection && readParameters(status, connection, undefined);
    const address = parameters?.get('addr') || parameters?.get('server') || name;
    // The name of a remote node need not be that of a host. And ssh would read a leading dash as an option.
    return { name, addresses: [...new Set([address, name])].filter(text => !/^[-#]/.test(text)) };
  });

/** The reason for each node that was not updated. */
export type CopyFailures = ReadonlyMap<string, string>;

async function copyToAll(
  hosts: readonly SecretHost[],
  copy: (address: string) => Promise<HostResult>,
): Promise<CopyFailures> {
  const findFailure = async ({ name, addresses }: SecretHost): Promise<[string, string][]> => {
    const reasons: string[] = [];
    for (const address of addresses) {
      const result = await copy(address);
      if (result.status === 0) return [];
      reasons.push(describeFailure(result));
    }
    return [[name, reasons[0] ?? 'it has no address']];
  };
  return new Map((await Promise.all(hosts.map(findFailure))).flat());
}

/** Makes files on other hosts equal to those of this host. */
export const copyFiles = (hosts: readonly SecretHost[], paths: readonly string[]): Promise<CopyFailures> =>
  copyToAll(hosts, host => copyToHost(host, paths));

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
export const listFiles = ({ folder }: SecretStore): readonly string[] =>
  existsSync(folder)
    ? readdirSync(folder, { recursive: true, withFileTypes: true })
        .filter(entry => entry.isFile())
        .map(entry => join(entry.parentPath, entry.name))
    : [];

/** Replaces the store on other hosts. It deletes only the files that this host lacks: a monitor there can need a secret at any time. */
export function copyStore(hosts: readonly SecretHost[], store: SecretStore): Promise<CopyFailures> {
  const files = listFiles(store);
  const folder = quoteForShell(store.folder);
  const script = `[ ! -d ${folder} ] || { keep=$(cat); find ${folder} -type f | grep -vxF -e "$keep" | while read -r file; do rm -f -- "$file"; done; }`;
  return copyToAll(hosts, async host => {
    const result = await copyToHost(host, files);
    return result.status === 0 ? runCommand({ host, script, input: files.join('\n') }) : result;
  });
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
