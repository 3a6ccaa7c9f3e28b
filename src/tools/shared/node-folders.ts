import { existsSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { NODE_FOLDER_VARIABLE, pathsOf } from '../../core/model/node-paths.ts';

/**
 * The folders of all nodes on this host, that of the selected node first. Empty if the host runs one node, in the standard
 * folders. The environment selects a node, or the folder that contains all of them.
 */
export function findNodeFolders(
  environment: Readonly<Record<string, string | undefined>>,
): readonly string[] {
  const folder = environment[NODE_FOLDER_VARIABLE];
  if (folder === undefined) return [];
  const isNode = (path: string): boolean => existsSync(pathsOf(path).configurationFile);
  if (!isNode(folder)) return listFolders(folder).filter(isNode);
  const others = listFolders(dirname(folder)).filter(path => path !== folder && isNode(path));
  return [folder, ...others];
}

const listFolders = (folder: string): readonly string[] =>
  existsSync(folder) ? readdirSync(folder).map(name => join(folder, name)) : [];
