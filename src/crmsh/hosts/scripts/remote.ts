/** The daemon of a remote node, and its key. */
import { callScript, readScript } from './script-files.ts';

export const PRINT_SETTINGS = readScript('print-settings');

export const REMOTE_UNIT = 'pacemaker_remote';

/** The daemon computes its parameters for TLS before it listens. */
const LISTEN_SECONDS = 30;

const formatStart = (port: string): string => `${callScript('open-port', port)}
systemctl --quiet enable ${REMOTE_UNIT} 2>/dev/null && systemctl restart ${REMOTE_UNIT}`;

export const REMOTE_SCRIPTS = {
  'read-settings': () => ({ script: PRINT_SETTINGS }),
  'read-remote-key': ({ path }: { path: string }) => ({ script: callScript('read-remote-key', path) }),
  'write-remote-key': ({ path, key }: { path: string; key: string }) => ({
    script: callScript('write-remote-key', path, Buffer.byteLength(key, 'base64')),
    input: key,
  }),
  'start-remote': ({ port }: { port: string }) => ({ script: formatStart(port) }),
  'disable-remote': ({ path }: { path: string }) => ({
    script: callScript('disable-remote', REMOTE_UNIT, path),
    timeoutSeconds: 60,
  }),
  'await-port': ({ address, port }: { address: string; port: string }) => ({
    script: callScript('await-port', address, port, LISTEN_SECONDS),
  }),
};
