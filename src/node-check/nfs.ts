/** The requirements of an NFS server whose state moves with it. */

import { splitLines } from '../observation/observe.ts';
import { readShellFile } from '../system/ssh/shell-files.ts';
import { type Check, hasAgent, type NewService, normalizeFolder, type Subject, warnOf } from './services.ts';

const findMovingServer = <Item extends Subject>(services: readonly Item[]): Item | undefined =>
  services.find(
    service =>
      hasAgent(service, /^nfsserver$/) && service.mayRunHere && service.parameters.has('nfs_shared_infodir'),
  );

/** A tracker of clients that the package has started has the local folder open, and not that on the storage. */
export function checkNfsTracker(services: readonly NewService[]): Check | undefined {
  const server = findMovingServer(services);
  if (server === undefined || server.mayBeActive) return undefined;

  const text = `nfsdcld runs with the state of this host, so a move of ${server.id} would lose the locks; "systemctl stop nfsdcld rpc-statd" ends that`;
  return {
    script: 'systemctl is-active nfsdcld',
    read: output => (output.trim() === 'active' ? [warnOf(server.id, text)] : []),
  };
}

export function checkNfsInitScript(services: readonly Subject[]): Check | undefined {
  const server = findMovingServer(services);
  if (server === undefined || server.parameters.has('nfs_init_script')) return undefined;
  const describe = (file: string): string =>
    `a stop of ${server.id} can fail, because ${file} leaves nfsdcld running; "chmod -x ${file}" makes the agent use systemd`;
  return {
    script: readShellFile('node-check/scripts/nfs-init-scripts.sh'),
    read: output => splitLines(output).map(file => warnOf(server.id, describe(file))),
  };
}

/** The NFS server reads its own files, and also admits the clients that they name. */
export function checkOtherExports(all: readonly Subject[]): Check | undefined {
  const exports = all.filter(service => hasAgent(service, /^exportfs$/) && service.mayRunHere);
  if (exports.length === 0) return undefined;

  const read = (output: string) =>
    splitLines(output).flatMap(line => {
      const [file, folder] = line.split(/ (.*)/);
      return exports
        .filter(({ parameters }) => normalizeFolder(parameters.get('directory')) === normalizeFolder(folder))
        .map(({ id }) =>
          warnOf(
            id,
            `${file} also exports ${folder}, so clients could reach it beside ${id}; delete that line`,
          ),
        );
    });
  return { script: readShellFile('node-check/scripts/exported-folders.sh'), read };
}
