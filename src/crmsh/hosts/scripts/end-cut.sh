# Deletes the rules of cut-links.sh. Changes nothing if there are none.
! command -v nft >/dev/null || nft delete table inet pacemaker-drill 2>/dev/null
if command -v iptables >/dev/null && iptables -w -nL pacemaker-drill >/dev/null 2>&1; then
  for command in iptables ip6tables; do
    $command -w -D INPUT -j pacemaker-drill
    $command -w -D OUTPUT -j pacemaker-drill
    $command -w -F pacemaker-drill
    $command -w -X pacemaker-drill
  done
fi
true
