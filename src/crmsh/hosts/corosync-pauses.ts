/** The pauses that Corosync has noticed on a host. */
import { probeLines } from '../../observation/observe.ts';

const WEEK_SECONDS = 7 * 24 * 3600;

/** In milliseconds. A fencing ends the statistics, so the logs of the last week count, too. Their lines have `(@TIME) for LENGTH ms`. */
export const COROSYNC_PAUSES = probeLines(
  [
    `corosync-cmapctl -m stats stats.schedmiss | sed -n 's/.*[.]delay .*= //p';`,
    `{ tail -n 20000 "$(corosync-cmapctl -g logging.logfile | sed -n 's/.* = //p')";`,
    'timeout 5 journalctl -q -o cat -t corosync -p warning -n 2000; } 2>/dev/null |',
    String.raw`sed -n 's/.*not scheduled (@\([0-9]*\)) for \([0-9]*\).*/\1 \2/p' |`,
    `awk -v now="$(date +%s)" 'now - $1 / 1000 < ${WEEK_SECONDS} { print $2 }'`,
  ].join(' '),
);
