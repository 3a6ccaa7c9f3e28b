/**
 * `SBD_DELAY_START`: after a boot, `sbd` waits before it lets the cluster start. The files for systemd have the names that
 * crmsh gives them, so that either shell can change them.
 */

import { isTrue } from '../../core/model/boolean.ts';
import { parseInterval } from '../../core/model/interval.ts';
import type { StartDelay } from '../../planning/procedures/setup/actions.ts';
import { quoteForShell } from '../../system/ssh/host-command.ts';
import { REPLACE_FILE } from '../../system/ssh/host-files.ts';

const TIMEOUT_FILE = '/etc/systemd/system/sbd.service.d/sbd_delay_start.conf';
const SKIP_FILE = '/run/systemd/system/sbd.service.d/sbd_delay_start_disabled.conf';

/** The default of systemd. */
const START_TIMEOUT_SECONDS = 90;

/** As `sbd` does: 1 means yes. */
export const parseStartDelay = (text = ''): StartDelay =>
  isTrue(text) ? 'yes' : Math.floor((parseInterval(text) ?? 0) / 1000);

/** `sbd` sleeps before it reports its start, so systemd must wait longer than the delay. */
export function createTimeoutScript(delaySeconds: number): string {
  if (delaySeconds === 0)
    return `[ ! -e ${TIMEOUT_FILE} ] || { rm ${TIMEOUT_FILE} && systemctl daemon-reload; }`;
  const timeout = Math.max(START_TIMEOUT_SECONDS, Math.ceil(1.2 * delaySeconds) + 10);
  const lines = ['[Service]', `TimeoutStartSec=${timeout}`];
  return `set -- ${lines.map(quoteForShell).join(' ')}
${REPLACE_FILE}
printf '%s\\n' "$@" | replace_file ${TIMEOUT_FILE} 644 ${lines.join('\n').length + 1} && systemctl daemon-reload`;
}

/** The delay is for a boot after a fencing. A start by a command of the shell needs none; the next boot deletes the file. */
export const SKIP_DELAY_SCRIPT = `if [ ! -e ${SKIP_FILE} ] && grep -Eiqs '^\\s*SBD_DELAY_START\\s*=\\s*\\W?([1-9yt]|on)' /etc/default/sbd /etc/sysconfig/sbd
then mkdir -p "$(dirname ${SKIP_FILE})" && printf '[Service]\\nUnsetEnvironment=SBD_DELAY_START\\n' >${SKIP_FILE} && systemctl daemon-reload; fi`;
