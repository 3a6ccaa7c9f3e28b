/** The server of a quorum device, and its client on the nodes. */

import { quoteForShell } from '../../../system/ssh/host-command.ts';
import { formatUnpacking, PACK } from './files.ts';
import { formatPortOpening } from './firewall.ts';
import { allowLongRun } from './nodes.ts';

/** Of the client of a quorum device. */
export const CERTIFICATE_FOLDER = '/etc/corosync/qdevice/net/nssdb';

const CLIENT = 'corosync-qdevice';

const SERVER_FOLDER = '/etc/corosync/qnetd/nssdb';

const START_SCRIPT = `command -v corosync-qnetd >/dev/null ||
  { echo 'the package corosync-qnetd is not installed' >&2; exit 1; }
[ -e ${SERVER_FOLDER}/qnetd-cacert.crt ] || corosync-qnetd-certutil -i >&2
${formatPortOpening('$port')}
corosync-qnetd-tool -s >/dev/null 2>&1 || systemctl --quiet enable --now corosync-qnetd || exit
corosync-qnetd-tool -s && corosync-qnetd-tool -l -c "$name"`;

/** The tool of Corosync for this needs root's login on all hosts, and no old certificates. The nicknames are those of corosync-qdevice(8). */
const CERTIFICATE_SCRIPT = `set -e; work=$(mktemp -d); trap 'rm -rf "$work"' EXIT; folder=$work/nssdb; mkdir -m 700 "$folder"
{ head -c 256 /dev/urandom >"$work/noise"
  certutil -d "$folder" -N --empty-password
  certutil -d "$folder" -A -n 'QNet CA' -t CT,c,c -i ${SERVER_FOLDER}/qnetd-cacert.crt
  certutil -d "$folder" -R -s "CN=$name" -z "$work/noise" -o "$work/request"
  corosync-qnetd-certutil -s -c "$work/request" -n "$name"
  certutil -d "$folder" -A -n 'Cluster Cert' -t u,u,u -i "${SERVER_FOLDER}/cluster-$name.crt"
} >&2
${PACK}`;

export const DEVICE_SCRIPTS = {
  'remove-device-client': () =>
    allowLongRun(
      `systemctl stop ${CLIENT} && systemctl --quiet disable ${CLIENT} && rm -rf ${CERTIFICATE_FOLDER}`,
    ),
  'check-device-client': () => ({
    script: `command -v ${CLIENT} >/dev/null || { echo 'the package ${CLIENT} is not installed' >&2; exit 1; }`,
  }),
  /** Prints the status of the server, and its nodes of that cluster. */
  'start-device-server': ({ port, clusterName }: { port: string; clusterName: string }) => ({
    script: `port=${port} name=${quoteForShell(clusterName)}\n${START_SCRIPT}`,
  }),
  'list-device-clients': ({ clusterName }: { clusterName: string }) => ({
    script: `corosync-qnetd-tool -lv -c ${quoteForShell(clusterName)}`,
  }),
  /** Prints the archive for the clients. */
  'create-certificates': ({ clusterName }: { clusterName: string }) => ({
    script: `name=${quoteForShell(clusterName)}\n${CERTIFICATE_SCRIPT}`,
  }),
  'install-certificates': ({ archive }: { archive: string }) => ({
    script: `${formatUnpacking(`${CERTIFICATE_FOLDER}.new`)} && rm -rf ${CERTIFICATE_FOLDER} && mv -T "$folder" ${CERTIFICATE_FOLDER}`,
    input: archive,
  }),
};
