# Prints the units whose files are links.
for link in /etc/systemd/system/*; do [ ! -L "$link" ] || printf '%s\n' "${link##*/}"; done
