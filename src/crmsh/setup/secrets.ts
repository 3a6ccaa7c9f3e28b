/** Copies folders that only root may read to a new node. */
import { pathsOf } from '../../core/model/node-paths.ts';
import { describeFailure, quoteForShell } from '../../system/ssh/host-command.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { runOnHost } from '../hosts/run-on-hosts.ts';
import type { Session } from '../shell/session.ts';

/** Prints the content of `$folder`. */
export const PACK = `[ ! -d "$folder" ] || { archive=$(mktemp) && tar -C "$folder" -cf "$archive" . && base64 -w0 "$archive"; status=$?; rm -f "$archive"; exit $status; }`;

export const formatUnpacking = (folder: string): string =>
  `folder=${quoteForShell(folder)}; mkdir -p "\${folder%/*}" && umask 077 && mkdir -p "$folder" && base64 -d | tar -C "$folder" -xf - && find "$folder" -exec sync {} +`;

interface Way {
  readonly from: ClusterHost;
  readonly to: ClusterHost;
}

/** Prints the error. */
export async function copyFolder(session: Session, folder: string, { from, to }: Way): Promise<boolean> {
  const packed = await runOnHost(session, from, { script: `folder=${quoteForShell(folder)}; ${PACK}` });
  const hasFiles = packed.status === 0 && packed.output !== '';
  const result = hasFiles
    ? await runOnHost(session, to, { script: formatUnpacking(folder), input: packed.output })
    : packed;
  return (
    result.status === 0 ||
    session.error(
      `cannot copy ${folder} from ${from.name} to ${to.name}: ${describeFailure({ ...result, output: '' })}`,
    )
  );
}

/** Gives a new node the values of `cibsecret`. A service can move to it at once, and would fail without them. */
export const copySecrets = (session: Session, way: Way): Promise<boolean> =>
  copyFolder(session, pathsOf(undefined).secretFolder, way);
