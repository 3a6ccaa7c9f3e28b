/** Files and folders of the demo: one folder per node, a shared folder, and the sockets of the bus and the demo. */
import { createHash } from 'node:crypto';
import { lstatSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeName } from '../core/model/names.ts';
import { nodeName } from '../core/model/names.ts';
import { pathsOf } from '../core/model/node-paths.ts';

export interface Layout {
  readonly folder: string;
  readonly nodes: readonly NodeName[];
}

const NODE_NAMES = [
  'pannier',
  'punnet',
  'hamper',
  'creel',
  'trug',
  'bushel',
  'corbeil',
  'skep',
  'wicker',
] as const;
export const MAX_NODES = NODE_NAMES.length;

export const chooseNodeNames = (count: number): readonly NodeName[] =>
  NODE_NAMES.slice(0, count).map(nodeName);

export const nodeFolder = ({ folder }: Pick<Layout, 'folder'>, node: NodeName): string => join(folder, node);
export const controlSocket = ({ folder }: Pick<Layout, 'folder'>): string => join(folder, 'control.socket');
export const busSocket = ({ folder }: Pick<Layout, 'folder'>): string => join(folder, 'bus.socket');
/** Replaces shared storage. */
export const sharedFolder = ({ folder }: Pick<Layout, 'folder'>): string => join(folder, 'shared');

/** Address of the web server. */
export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

/** Derives a loopback address from the demo's folder, so that demos in different folders have different addresses. */
export function chooseAddress({ folder }: Pick<Layout, 'folder'>): string {
  const [second = 0, third = 0, fourth = 0] = createHash('sha256').update(folder).digest();
  return `127.${1 + (second % 254)}.${third}.${1 + (fourth % 254)}`;
}

const BUS_FILE = 'bus.json';
const BUS_OF_NODES = '../bus.socket';
const OTHER_NAMES = ['shared', 'page', 'cluster.crm', 'bus.socket', 'control.socket'];

function readJson(path: string): { readonly bus?: unknown; readonly twoNode?: unknown } | undefined {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch {
    return undefined;
  }
}

/** Lists the files and folders that the demo would change, and that no earlier demo has created. */
export function listForeignPaths(layout: Layout): readonly string[] {
  const isDemoFolder = readJson(join(layout.folder, BUS_FILE))?.twoNode !== undefined;
  return [
    ...(isDemoFolder ? [] : [BUS_FILE, ...OTHER_NAMES].map(name => join(layout.folder, name))),
    ...layout.nodes.map(name => nodeFolder(layout, name)).filter(path => !isDemoFolder || !isDemoNode(path)),
  ].filter(path => lstatSync(path, { throwIfNoEntry: false }) !== undefined);
}

export const isDemoNode = (path: string): boolean =>
  readJson(pathsOf(path).configurationFile)?.bus === BUS_OF_NODES;

/** Creates the folders and configuration files of the bus and the nodes. Deletes the data of the daemons of an earlier demo. */
export function createFolders(layout: Layout): void {
  const { folder, nodes } = layout;
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const votes = nodes.map(name => ({ name }));
  const bus = { nodes: votes, twoNode: nodes.length === 2 };
  writeFileSync(join(folder, BUS_FILE), `${JSON.stringify(bus, null, 2)}\n`);
  mkdirSync(join(sharedFolder(layout), 'web'), { recursive: true });
  for (const [index, name] of nodes.entries()) {
    const { configurationFile, ...statePaths } = pathsOf(nodeFolder(layout, name));
    mkdirSync(nodeFolder(layout, name), { recursive: true });
    const file = { name, id: String(index + 1), bus: BUS_OF_NODES };
    writeFileSync(configurationFile, `${JSON.stringify(file, null, 2)}\n`);
    for (const path of Object.values(statePaths)) rmSync(path, { recursive: true, force: true });
  }
}
