/** Lists the installed agents in another thread, for the daemons. The completion of the shell cannot wait, and has `installed-agents.ts`. */
import fs from 'node:fs';
import { join } from 'node:path';
import type { Environment } from '../../client/open.ts';
import { BlockingQueue, diskOf } from '../../system/blocking-queue.ts';
import { searchFencePlugins } from './fence-agents.ts';
import {
  getAgentFolders,
  getProviderParents,
  selectUnits,
  sortUnique,
  UNIT_FOLDERS,
} from './installed-agents.ts';

const queue = new BlockingQueue(diskOf('the agents'), { maxWaiting: 1000 });

const isFolder = (path: string): Promise<boolean> =>
  fs.promises.stat(path).then(
    status => status.isDirectory(),
    () => false,
  );

const isProgram = (path: string): Promise<boolean> =>
  fs.promises.access(path, fs.constants.X_OK).then(
    async () => !(await isFolder(path)),
    () => false,
  );

export const searchProgram = (path: string): Promise<boolean> => queue.run(() => isProgram(path));

const searchNames = (
  folders: readonly string[],
  isIncluded: (path: string) => Promise<boolean> | boolean,
): Promise<readonly string[]> =>
  queue.run(async () => {
    const names: string[] = [];
    for (const folder of folders) {
      for (const name of await fs.promises.readdir(folder).catch(() => []))
        if (!name.startsWith('.') && (await isIncluded(join(folder, name)))) names.push(name);
    }
    return sortUnique(names);
  });

export const searchProviders = (environment: Environment): Promise<readonly string[]> =>
  searchNames(getProviderParents(environment), isFolder);

export const searchProvidersOf = (environment: Environment, type: string): Promise<readonly string[]> =>
  searchNames(
    getProviderParents(environment),
    path => /^[^./][^/]*$/.test(type) && isProgram(join(path, type)),
  );

/** `ocf:heartbeat:IPaddr2`, `stonith:fence_ipmilan`. */
export async function searchAgents(environment: Environment): Promise<readonly string[]> {
  const agents: string[] = [];
  for (const provider of await searchProviders(environment)) {
    const types = await searchNames(
      getProviderParents(environment).map(folder => join(folder, provider)),
      isProgram,
    );
    agents.push(...types.map(type => `ocf:${provider}:${type}`));
  }
  const { project, fence } = getAgentFolders(environment);
  const types = await searchNames(
    [join(project, 'fence'), ...fence],
    path => /\/fence_[^/]*$/.test(path) && isProgram(path),
  );
  return [...agents, ...[...(await searchFencePlugins()), ...types].map(type => `stonith:${type}`)];
}

export const searchUnits = async (): Promise<readonly string[]> =>
  selectUnits(await searchNames(UNIT_FOLDERS, () => true));
