# SECONDS: prints the pauses of that last time, in milliseconds. A fencing ends the statistics, so the logs count, too.
# Their lines have `(@TIME) for LENGTH ms`.
corosync-cmapctl -m stats stats.schedmiss | sed -n 's/.*[.]delay .*= //p'
{
  tail -n 20000 "$(corosync-cmapctl -g logging.logfile | sed -n 's/.* = //p')"
  timeout 5 journalctl -q -o cat -t corosync -p warning -n 2000
} 2>/dev/null | sed -n 's/.*not scheduled (@\([0-9]*\)) for \([0-9]*\).*/\1 \2/p' |
  awk -v now="$(date +%s)" -v seconds="$1" 'now - $1 / 1000 < seconds { print $2 }'
