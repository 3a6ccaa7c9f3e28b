/** The requirement of an NFS server whose state moves with it. */

import { splitLines } from '../observation/observe.ts';
import { readShellFile } from '../system/ssh/shell-files.ts';
import { type Check, hasAgent, type Service, warnOf } from './services.ts';

export function checkNfsInitScript(services: readonly Service[]): Check | undefined {
  const server = services.find(
    service =>
      hasAgent(service, /^nfsserver$/) &&
      service.mayRunHere &&
      service.parameters.has('nfs_shared_infodir') &&
      !service.parameters.has('nfs_init_script'),
  );
  if (server === undefined) return undefined;
  const describe = (file: string): string =>
    `a stop of ${server.id} can fail, because ${file} leaves nfsdcld running; "chmod -x ${file}" makes the agent use systemd`;
  return {
    script: readShellFile('node-check/scripts/nfs-init-scripts.sh'),
    read: output => splitLines(output).map(file => warnOf(server.id, describe(file))),
  };
}
