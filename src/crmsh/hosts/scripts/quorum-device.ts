/** The server of a quorum device, and its client on the nodes. */

import { quoteForShell } from '../../../system/ssh/host-command.ts';
import { allowLongRun } from './nodes.ts';
import { callScript } from './script-files.ts';

/** The certificate database of the quorum device's client. */
export const CERTIFICATE_FOLDER = '/etc/corosync/qdevice/net/nssdb';

const CLIENT = 'corosync-qdevice';

export const DEVICE_SCRIPTS = {
  'remove-device-client': () =>
    allowLongRun(
      `systemctl stop ${CLIENT} && systemctl --quiet disable ${CLIENT} && rm -rf ${CERTIFICATE_FOLDER}`,
    ),
  'check-device-client': () => ({
    script: `command -v ${CLIENT} >/dev/null || { echo 'the package ${CLIENT} is not installed' >&2; exit 1; }`,
  }),
  'start-device-server': ({ port, clusterName }: { port: string; clusterName: string }) => ({
    script: callScript('start-device-server', port, clusterName),
  }),
  'list-device-clients': ({ clusterName }: { clusterName: string }) => ({
    script: `corosync-qnetd-tool -lv -c ${quoteForShell(clusterName)}`,
  }),
  'create-certificates': ({ clusterName }: { clusterName: string }) => ({
    script: callScript('create-certificates', clusterName),
  }),
  'install-certificates': ({ archive }: { archive: string }) => ({
    script: callScript('install-certificates', CERTIFICATE_FOLDER),
    input: archive,
  }),
};
