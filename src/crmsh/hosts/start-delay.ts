/**
 * `SBD_DELAY_START`: after a boot, `sbd` waits before it lets the cluster start. The files for systemd have the names that
 * crmsh gives them, so that either shell can change them.
 */

import { isTrue } from '../../core/model/boolean.ts';
import { parseInterval } from '../../core/model/interval.ts';
import type { StartDelay } from '../../planning/procedures/setup/actions.ts';
import { callScript } from './scripts/script-files.ts';

const TIMEOUT_FILE = '/etc/systemd/system/sbd.service.d/sbd_delay_start.conf';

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
  return callScript('set-start-timeout', TIMEOUT_FILE, `TimeoutStartSec=${timeout}`);
}
