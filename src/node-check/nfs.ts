/** The requirement of an NFS server whose state moves with it: see docs/operating/nfs.md. */
import { splitLines } from '../observation/observe.ts';
import { type Check, hasAgent, type Service, warnOf } from './services.ts';

/** The agent prefers these to systemd, and then does not stop `nfsdcld`, unless a drop-in ties that unit to another. */
const LIST_INIT_SCRIPTS = `if [ "$(systemctl show -P LoadState nfsdcld)$(systemctl show -P PartOf,BindsTo nfsdcld)" = loaded ]; then
  for file in /etc/init.d/nfsserver /etc/init.d/nfs /etc/init.d/nfs-kernel-server; do [ ! -x $file ] || echo $file; done
fi`;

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
    script: LIST_INIT_SCRIPTS,
    read: output => splitLines(output).map(file => warnOf(server.id, describe(file))),
  };
}
