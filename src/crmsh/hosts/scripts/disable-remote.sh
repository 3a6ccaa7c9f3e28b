# UNIT PATH: deletes the key, but only after its daemon has stopped.
systemctl --quiet disable --now "$1" && rm -f "$2"
