/** Reads the local configuration of a node: `node.json` for a node on the local bus, else the defaults. */

import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { COUNT, either, name, oneOf, optional, record, TEXT } from '../core/base/shape.ts';
import type { LogLevel, Member } from '../core/daemons/contract.ts';
import { nodeId, nodeName } from '../core/model/names.ts';
import {
  NODE_FOLDER_VARIABLE,
  NODE_PROCESS_VARIABLE,
  type NodePaths,
  pathsOf,
  TRIAL_FOLDER,
} from '../core/model/node-paths.ts';
import { readConfigurationFile } from './configuration-file.ts';

export interface NodeConfiguration {
  readonly paths: NodePaths;
  /** The node's folder, if the host runs several nodes. */
  readonly folder: string | undefined;
  /** This node on the local bus. Without it, the node belongs to the host's Corosync cluster. */
  readonly localBus: { readonly node: Member; readonly socket: string } | undefined;
  readonly logLevel: LogLevel;
}

const NODE_FILE = record(
  {
    name: name(),
    id: either(TEXT, COUNT),
    /** Path relative to `node.json`. */
    bus: TEXT,
    logLevel: optional(oneOf<LogLevel>('crit', 'err', 'warning', 'notice', 'info', 'debug')),
  },
  { isOpen: true },
);

/**
 * Configuration of the node that this process belongs to. The node's folder, if it has one, is the argument or an
 * environment variable. Throws if `node.json` is malformed, or missing in the node's folder.
 */
export function readNodeConfiguration(folder = process.env[NODE_FOLDER_VARIABLE]): NodeConfiguration {
  if (folder !== undefined) {
    process.env[NODE_FOLDER_VARIABLE] = folder;
    // Agents and their services inherit the variable: see `node-processes.ts`.
    process.env[NODE_PROCESS_VARIABLE] = folder;
  }
  const paths = pathsOf(folder);
  if (folder === undefined && !existsSync(paths.configurationFile)) {
    return { paths, folder, localBus: undefined, logLevel: 'info' };
  }
  const file = readConfigurationFile(paths.configurationFile, 'node configuration', NODE_FILE);
  return {
    paths,
    folder,
    localBus: {
      node: { id: nodeId(String(file.id)), name: nodeName(file.name) },
      socket: resolve(dirname(paths.configurationFile), file.bus),
    },
    logLevel: file.logLevel ?? 'info',
  };
}

/** The configuration for `--trial`: see `service/trial-start.ts`. The logs of the host belong to the running cluster manager. */
export function configureTrial(): NodeConfiguration {
  Object.assign(process.env, { PCMK_logfile: `${TRIAL_FOLDER}/messages`, PCMK_logfacility: 'none' });
  return { paths: pathsOf(TRIAL_FOLDER), folder: undefined, localBus: undefined, logLevel: 'info' };
}
