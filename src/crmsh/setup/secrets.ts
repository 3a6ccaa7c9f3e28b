import { pathsOf } from '../../core/model/node-paths.ts';
import { describeFailure, quoteForShell } from '../../system/ssh/host-command.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { runOnHost } from '../hosts/run-on-hosts.ts';
import type { Session } from '../shell/session.ts';

const FOLDER = quoteForShell(pathsOf(undefined).secretFolder);
const PACK = `[ ! -d ${FOLDER} ] || { archive=$(mktemp) && tar -C ${FOLDER} -cf "$archive" . && base64 -w0 "$archive"; status=$?; rm -f "$archive"; exit $status; }`;
const UNPACK = `mkdir -p "$(dirname ${FOLDER})" && umask 077 && mkdir -p ${FOLDER} && base64 -d | tar -C ${FOLDER} -xf -`;

/** Gives a new node the values of `cibsecret`. A service can move to it at once, and would fail without them. */
export async function copySecrets(
  session: Session,
  { from, to }: { readonly from: ClusterHost; readonly to: ClusterHost },
): Promise<void> {
  const packed = await runOnHost(session, from, { script: PACK });
  const hasSecrets = packed.status === 0 && packed.output !== '';
  const result = hasSecrets ? await runOnHost(session, to, { script: UNPACK, input: packed.output }) : packed;
  if (result.status !== 0)
    session.warn(`${to.name} lacks the secret parameters (${describeFailure(result)}); run "cibsecret sync"`);
}
