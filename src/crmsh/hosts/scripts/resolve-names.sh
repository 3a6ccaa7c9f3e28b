# NAME...: prints the name of the host, those of the names that have an address, and its own addresses.
uname -n
for name; do getent hosts "$name" >/dev/null && echo "$name"; done
ip -o addr show 2>/dev/null | sed -n 's|.* inet6\? \([^/ ]*\).*|address \1|p'
