/** The variables that systemd gives to the daemons of a host. They name the files of its keys, and the port for remote nodes. */

import { REMOTE_KEY_FILE } from '../../core/model/node-paths.ts';
import type { Probe } from '../../observation/observe.ts';
import type { HostResult } from '../../system/ssh/host-command.ts';
import { parseEnvironmentFile, type Variables } from '../../system/systemd/environment-file.ts';
import type { Session } from '../session/session.ts';
import type { ClusterHost } from './cluster-hosts.ts';
import { runOperation } from './operations.ts';
import { PRINT_SETTINGS } from './scripts/remote.ts';

export const probeSetting = (name: string): Probe<string> => ({
  script: PRINT_SETTINGS,
  read: output => parseEnvironmentFile(output)[name] ?? '',
});

export const findKeyPath = (settings: Variables): string => settings.PCMK_authkey_location || REMOTE_KEY_FILE;

/** If the host cannot be reached, that is the result, and `act` does not run. */
export async function runWithSettings(
  session: Session,
  host: ClusterHost,
  act: (settings: Variables) => Promise<HostResult>,
): Promise<HostResult> {
  const result = await runOperation(session, host, { kind: 'read-settings' });
  return result.status === 0 ? act(parseEnvironmentFile(result.output)) : result;
}
