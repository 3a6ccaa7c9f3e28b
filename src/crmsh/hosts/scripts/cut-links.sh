# Only Corosync is cut off, so that ssh can undo it. A link has the port 5405 plus its number, unless it sets one.
ports=$( (seq 5405 5412; corosync-cmapctl totem.interface | sed -n 's/.*mcastport.*= //p') | sort -u | paste -sd,)
if command -v nft >/dev/null; then
  nft -f - <<END
table inet pacemaker-drill {
  chain input { type filter hook input priority -10; iif != lo meta l4proto { udp, sctp } th dport { $ports } drop; }
  chain output { type filter hook output priority -10; oif != lo meta l4proto { udp, sctp } th dport { $ports } drop; }
}
END
else
  for command in iptables ip6tables; do
    $command -w -N pacemaker-drill
    $command -w -A pacemaker-drill -p udp -m multiport --dports "$ports" -j DROP
    $command -w -I INPUT -j pacemaker-drill
    $command -w -I OUTPUT -j pacemaker-drill
  done
fi
