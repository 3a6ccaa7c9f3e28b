/** The daemon of a remote node, and its key. */
import { callScript, readScript } from './script-files.ts';

/** Sets `$key` and `$certificate`, and defines `setting NAME`. */
export const FIND_KEY = readScript('find-key');

/** In the place of a key: the host has certificates, which its administrator distributes. */
export const CERTIFICATE = 'certificate:';

export const REMOTE_UNIT = 'pacemaker_remote';

/** The daemon computes its parameters for TLS before it listens. */
const LISTEN_SECONDS = 30;

const formatStart = (port: string): string => `${callScript('open-port', port)}
systemctl --quiet enable ${REMOTE_UNIT} 2>/dev/null && systemctl restart ${REMOTE_UNIT}`;

export const REMOTE_SCRIPTS = {
  /** Prints the key in base64, `CERTIFICATE`, or nothing. */
  'read-remote-key': () => ({ script: callScript('read-remote-key', CERTIFICATE) }),
  'write-remote-key': ({ key }: { key: string }) => ({
    script: callScript('write-remote-key', Buffer.byteLength(key, 'base64')),
    input: key,
  }),
  'start-remote': ({ port }: { port: string }) => ({ script: formatStart(port) }),
  'disable-remote': () => ({
    script: `${FIND_KEY}\nsystemctl --quiet disable --now ${REMOTE_UNIT} && rm -f "$key"`,
    timeoutSeconds: 60,
  }),
  'await-port': ({ address, port }: { address: string; port: string }) => ({
    script: callScript('await-port', address, port, LISTEN_SECONDS),
  }),
};
