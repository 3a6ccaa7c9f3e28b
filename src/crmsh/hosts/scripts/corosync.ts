/** The running Corosync, and the check and the lock of its configuration. */
import { callScript, readScript } from './script-files.ts';

const EXPIRY_SECONDS = 60;

export const STATUS_BUSY = 75;

export const COROSYNC_SCRIPTS = {
  'check-corosync': ({ content }: { content: string }) => ({
    script: readScript('check-corosync'),
    input: content,
    timeoutSeconds: 60,
  }),
  'reload-corosync': () => ({ script: 'corosync-cfgtool -R', timeoutSeconds: 120 }),
  'read-votes': () => ({ script: 'corosync-quorumtool -s', timeoutSeconds: 20 }),
  'read-links': () => ({
    script:
      'ip -o addr show || exit\ncorosync-cfgtool -s 2>/dev/null | grep . || ! pidof corosync >/dev/null',
    timeoutSeconds: 30,
  }),
  /** With `STATUS_BUSY`, prints the present owner. */
  lock: ({ verb, owner }: { verb: 'take' | 'renew' | 'release'; owner: string }) => ({
    script: callScript('lock-corosync', verb, owner, EXPIRY_SECONDS, STATUS_BUSY),
    timeoutSeconds: 30,
  }),
};
