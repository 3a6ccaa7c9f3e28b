# Prints `answered ADDRESS HARDWARE-ADDRESS` for each argument that another host on the same link has. The kernel sends the request
# of ARP or of the neighbour discovery, which a firewall does not drop as it does a ping.
read_word() { sed -n "s/.* $1 \([^ ]*\).*/\1/p"; }

request_neighbour() {
  route=$(ip -o route get "$1") || return
  case $route in local\ * | *' via '*) return ;; esac
  device=$(printf '%s\n' "$route" | read_word dev)
  [ -n "$device" ] || return
  # The request would replace an entry of the administrator.
  [ -z "$(ip neigh show to "$1" dev "$device" nud permanent nud noarp)" ] || return

  # The cache can still have the node from which a service was just removed.
  ip neigh flush to "$1" dev "$device"
  ip neigh replace "$1" dev "$device" use || return
  sleep 0.3
  owner=$(ip neigh show to "$1" dev "$device" nud reachable | read_word lladdr)
  # An entry without an answer would fail the first connections to the new service.
  [ -n "$owner" ] || { ip neigh flush to "$1" dev "$device"; return; }

  # A router with proxy ARP, as in some clouds, also answers for a free address.
  for router in $({ ip -o route; ip -o -6 route; } | read_word via); do
    [ "$router" = "$1" ] || [ "$(ip neigh show to "$router" dev "$device" | read_word lladdr)" != "$owner" ] || return
  done
  echo "answered $1 $owner"
}

for address; do request_neighbour "$address" & done
wait
