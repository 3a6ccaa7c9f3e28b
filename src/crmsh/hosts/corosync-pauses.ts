/** The pauses that Corosync has noticed on a host. */

import { probeLines } from '../../observation/observe.ts';
import { callScript } from './scripts/script-files.ts';

const WEEK_SECONDS = 7 * 24 * 3600;

/** In milliseconds. */
export const COROSYNC_PAUSES = probeLines(callScript('corosync-pauses', WEEK_SECONDS));
