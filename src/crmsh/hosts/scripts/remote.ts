/** The daemon of a remote node, and its key. */

import { quoteForShell } from '../../../system/ssh/host-command.ts';
import { REPLACE_FILE } from '../../../system/ssh/host-files.ts';
import { formatPortOpening } from './firewall.ts';

/**
 * Sets `$key` to the path of the key, and `$certificate` if the host uses X.509 instead. `setting` reads a variable as systemd does for
 * the daemons: it ignores a line with `export`, and a `#` after a value is a part of that value.
 */
export const FIND_KEY = String.raw`setting() {
  for settings in /etc/default/pacemaker /etc/sysconfig/pacemaker; do cat $settings 2>/dev/null || :; echo; done | tr '\r' '\n' |
    LC_ALL=C sed -En "s/\s+$//; s/^\s*$1\s*=\s*//p" | tail -n 1 | sed -E "s/^'([^']*)'\s*/\1/; t"'; s/^"([^"]*)"\s*/\1/; t; s/\\(.)/\1/g'
}
key=$(setting PCMK_authkey_location); [ -n "$key" ] || key=/etc/pacemaker/authkey; certificate=$(setting PCMK_cert_file)`;

/** In the place of a key: the host has certificates, which its administrator distributes. */
export const CERTIFICATE = 'certificate:';

const READ_KEY = `${FIND_KEY}
if [ -n "$certificate" ]; then echo ${CERTIFICATE}; elif [ -s "$key" ]; then base64 -w0 "$key"; fi`;

/** Pacemaker's controller reads the key as a member of haclient. */
const formatKeyWrite = (bytes: number): string => `${FIND_KEY}
${REPLACE_FILE}
set -e; umask 077
group=root; ! getent group haclient >/dev/null || group=haclient
[ -d "$(dirname "$key")" ] || install -d -m 750 -g $group "$(dirname "$key")"
base64 -d | replace_file "$key" 640 ${bytes} :$group`;

export const REMOTE_UNIT = 'pacemaker_remote';

/** The daemon computes its parameters for TLS before it listens. */
const LISTEN_SECONDS = 30;

const formatStart = (port: string): string => `${formatPortOpening(port)}
systemctl --quiet enable ${REMOTE_UNIT} 2>/dev/null && systemctl restart ${REMOTE_UNIT}`;

export const REMOTE_SCRIPTS = {
  /** Prints the key in base64, `CERTIFICATE`, or nothing. */
  'read-remote-key': () => ({ script: READ_KEY }),
  'write-remote-key': ({ key }: { key: string }) => ({
    script: formatKeyWrite(Buffer.byteLength(key, 'base64')),
    input: key,
  }),
  'start-remote': ({ port }: { port: string }) => ({ script: formatStart(port) }),
  'disable-remote': () => ({
    script: `${FIND_KEY}\nsystemctl --quiet disable --now ${REMOTE_UNIT} && rm -f "$key"`,
    timeoutSeconds: 60,
  }),
  'await-port': ({ address, port }: { address: string; port: string }) => {
    const probe = `timeout 3 bash -c ': >"/dev/tcp/$0/$1"' ${quoteForShell(address)} ${port} 2>/dev/null`;
    const wait = `end=$(($(date +%s) + ${LISTEN_SECONDS})); until ${probe}; do [ $(date +%s) -lt $end ] || exit 1; sleep 0.3; done`;
    return { script: wait };
  },
};
