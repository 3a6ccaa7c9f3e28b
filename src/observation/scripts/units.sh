# UNIT...: prints `STATE UNIT` for each, and `enabled UNIT` for those that a boot starts. Nothing if systemd does not answer.
units=$*
count=$#
# shellcheck disable=SC2046 # a word for each unit
set -- $(systemctl is-active "$@")
[ $# = "$count" ] && for unit in $units; do
  echo "$1 $unit"
  shift
  for link in /etc/systemd/system/*/"$unit.service"; do [ ! -L "$link" ] || echo "enabled $unit"; done
done
