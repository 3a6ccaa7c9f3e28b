/** The host of a quorum device: its daemon `corosync-qnetd`, and the certificates that it signs. */

import type { QuorumDevice } from '../../core/corosync/quorum-device.ts';
import { describeFailure, quoteForShell } from '../../system/ssh/host-command.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { reportFailures, runOnHosts } from '../hosts/run-on-hosts.ts';
import { CERTIFICATE_FOLDER } from '../hosts/scripts/quorum-device.ts';
import type { Session } from '../shell/session.ts';
import { formatUnpacking, PACK } from './secrets.ts';

const SERVER_FOLDER = '/etc/corosync/qnetd/nssdb';

type Server = QuorumDevice & { readonly clusterName: string };

const START_SCRIPT = `command -v corosync-qnetd >/dev/null ||
  { echo 'the package corosync-qnetd is not installed' >&2; exit 1; }
[ -e ${SERVER_FOLDER}/qnetd-cacert.crt ] || corosync-qnetd-certutil -i >&2
if command -v firewall-cmd && firewall-cmd --state; then
  firewall-cmd --permanent --add-port=$port/tcp && firewall-cmd --reload
fi >/dev/null 2>&1
corosync-qnetd-tool -s >/dev/null 2>&1 || systemctl --quiet enable --now corosync-qnetd || exit
corosync-qnetd-tool -s && corosync-qnetd-tool -l -c "$name"`;

/** Prints the error. The daemon distinguishes clusters only by their names. */
export async function prepareServer(
  session: Session,
  { host, port = '5403', clusterName }: Server,
  { isNew }: { readonly isNew: boolean },
): Promise<boolean> {
  const result = await session.io.runCommand({
    host,
    script: `port=${port} name=${quoteForShell(clusterName)}\n${START_SCRIPT}`,
  });
  if (result.status !== 0) return session.error(`${host}: ${describeFailure(result)}`);
  const [, usedPort = port] = /^QNetd address:.*:(\d+)$/m.exec(result.output) ?? [];
  if (usedPort !== port)
    return session.error(
      `corosync-qnetd on ${host} has the port ${usedPort}; add --qdevice-port ${usedPort}`,
    );
  const isNameUsed = isNew && /^Cluster "/m.test(result.output);
  return (
    !isNameUsed ||
    session.error(
      `${host} already serves a cluster with the name ${clusterName}; this one needs another totem.cluster_name`,
    )
  );
}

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

/** Prints the errors. */
export async function installCertificates(
  session: Session,
  { host, clusterName }: Server,
  nodes: readonly ClusterHost[],
): Promise<boolean> {
  const result = await session.io.runCommand({
    host,
    script: `name=${quoteForShell(clusterName)}\n${CERTIFICATE_SCRIPT}`,
  });
  if (result.status !== 0)
    return session.error(`cannot create the certificates: ${describeFailure({ ...result, output: '' })}`);
  const script = `${formatUnpacking(`${CERTIFICATE_FOLDER}.new`)} && rm -rf ${CERTIFICATE_FOLDER} && mv -T "$folder" ${CERTIFICATE_FOLDER}`;
  return reportFailures(
    session,
    nodes,
    await runOnHosts(session, nodes, { script, input: result.output }),
    'write the certificates',
  );
}
