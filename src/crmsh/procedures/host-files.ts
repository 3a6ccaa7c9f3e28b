/** Reads the files of the cluster from a host, and writes them to one. */

import { pathsOf } from '../../core/model/node-paths.ts';
import type { ActionResult } from '../../planning/procedures/decision.ts';
import type { Variables } from '../../system/systemd/environment-file.ts';
import { toActionResult } from '../cib/client.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { findKeyPath, runWithSettings } from '../hosts/daemon-settings.ts';
import { runOperation } from '../hosts/operations.ts';
import type { Session } from '../session/session.ts';
import type { SavedFile } from './backup-file.ts';

const { secretFolder } = pathsOf(undefined);

export const isSecretFile = ({ path }: SavedFile): boolean => `${path}/`.startsWith(`${secretFolder}/`);

/** `db.password` for each value. */
export const nameSecrets = (files: readonly SavedFile[]): readonly string[] =>
  files
    .filter(file => isSecretFile(file) && file.content !== undefined && !file.path.endsWith('.sign'))
    .map(({ path }) => path.slice(secretFolder.length + 1).replace('/', '.'));

const parseEnabledUnits = (output: string): readonly string[] => output.match(/(?<=^enabled )\S+$/gm) ?? [];

const listKeyFiles = (settings: Variables): readonly string[] => [
  findKeyPath(settings),
  ...['cert', 'key', 'ca', 'crl'].flatMap(kind => settings[`PCMK_${kind}_file`] || []),
];

/** Each folder precedes its content. Returns the result of the command if it has failed. */
export async function readFiles(session: Session, host: ClusterHost) {
  const result = await runWithSettings(session, host, settings =>
    runOperation(session, host, { kind: 'save-files', keyFiles: listKeyFiles(settings) }),
  );
  if (result.status !== 0) return { failure: { ...result, output: '' } };
  const files = [...result.output.matchAll(/^(\d+) (\S+) (\S+) (\S+) (.+)$/gm)].map(
    ([, mode = '', user = '', group = '', content = '', path = '']): SavedFile => ({
      path,
      mode,
      user,
      group,
      ...(content === '-' ? {} : { content: content.slice(1) }),
    }),
  );
  return { files, enabledUnits: parseEnabledUnits(result.output) };
}

export async function writeFiles(
  session: Session,
  host: ClusterHost,
  files: readonly SavedFile[],
): Promise<ActionResult> {
  return toActionResult(
    await runOperation(session, host, { kind: 'restore-files', files }),
    `write the files on ${host.name}`,
  );
}
