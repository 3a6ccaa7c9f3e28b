import { parsePort, REMOTE_PORT } from '../core/messages/remote.ts';
import type { Log } from './log.ts';

/** The port of Pacemaker Remote at both ends. An invalid setting must not keep a daemon from starting. */
export function readRemotePort(
  { PCMK_remote_port: text }: NodeJS.ProcessEnv,
  log: Pick<Log, 'write'>,
): number {
  const port = text ? parsePort(text) : REMOTE_PORT;
  if (port === undefined)
    log.write('warning', `PCMK_remote_port is no number from 1 to 65535: ${text}; using ${REMOTE_PORT}`);
  return port ?? REMOTE_PORT;
}
