/** The units and the files of a node. */

import {
  COROSYNC_CONF,
  MEMBER_UNITS,
  type NodeOperation,
} from '../../../planning/procedures/setup/operations.ts';
import { quoteForShell, type Script } from '../../../system/ssh/host-command.ts';
import { callScript, readScript } from './script-files.ts';

export const AUTHKEY = '/etc/corosync/authkey';

/** Stopping the services of a node takes as long as their agents need. */
export const allowLongRun = (script: string): Script => ({ script, timeoutSeconds: 1800 });

type Fields<Kind> = Extract<NodeOperation, { readonly kind: Kind }>;

export const NODE_SCRIPTS = {
  unit: ({ verb, unit }: Fields<'unit'>) =>
    allowLongRun(`systemctl ${verb === 'enable' || verb === 'disable' ? '--quiet ' : ''}${verb} ${unit}`),
  'start-cluster': () => allowLongRun(readScript('start-cluster')),
  /** The executor is a unit of its own in some packages. */
  'stop-manager': () =>
    allowLongRun('systemctl stop pacemaker && { systemctl stop pacemaker-execd 2>/dev/null || :; }'),
  'install-node': ({ files, enabledUnits = MEMBER_UNITS }: Fields<'install-node'>) => ({
    ...allowLongRun(readScript('install-node')),
    input: `${Buffer.from(files.configuration).toString('base64')}\n${files.authkey}\n${enabledUnits.join(' ')}\n`,
  }),
  'uninstall-node': () => allowLongRun(readScript('uninstall-node')),
  'read-boot-setting': () => ({ script: 'systemctl is-enabled pacemaker', timeoutSeconds: 10 }),
  /** Prints the key in the first line, and then corosync.conf. */
  'read-shared-files': () => ({
    script: `{ base64 -w0 ${AUTHKEY} 2>/dev/null || [ ! -e ${AUTHKEY} ]; } && echo && cat ${COROSYNC_CONF}`,
  }),
  'resolve-names': ({ names }: { names: readonly string[] }) => ({
    script: callScript('resolve-names', ...names),
  }),
  /** Succeeds if the host refuses a datagram. A running Corosync discards it, and a host that is off does not answer. */
  'check-closed-port': ({ address, port }: { address: string; port: string }) => ({
    script: `LC_ALL=C bash -c 'exec <>"$0" && echo >&0 && read -t 0.2' ${quoteForShell(`/dev/udp/${address}/${port}`)} 2>&1 | grep -q refused`,
    timeoutSeconds: 3,
  }),
  ping: ({ address }: { address: string }) => ({ script: `ping -c 1 -W 1 ${address}` }),
};
