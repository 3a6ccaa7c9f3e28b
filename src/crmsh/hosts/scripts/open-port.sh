# PORT: for a host that the nodes reach at the same address as ssh does.
. ./open-firewall.sh
open_firewall "$(echo "$SSH_CONNECTION" | cut -d ' ' -f 3)" "$1/tcp"
