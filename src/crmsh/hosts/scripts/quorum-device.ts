/** The server of a quorum device, and its client on the nodes. */

import { allowLongRun } from './nodes.ts';

/** Of the client of a quorum device. */
export const CERTIFICATE_FOLDER = '/etc/corosync/qdevice/net/nssdb';

const CLIENT = 'corosync-qdevice';

export const DEVICE_SCRIPTS = {
  'remove-device-client': () =>
    allowLongRun(
      `systemctl stop ${CLIENT} && systemctl --quiet disable ${CLIENT} && rm -rf ${CERTIFICATE_FOLDER}`,
    ),
};
