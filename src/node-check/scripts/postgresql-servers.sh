# Prints `SETTINGS-FOLDER DATA-FOLDER` for each server that Debian's unit `postgresql` starts.
[ ! -L /etc/systemd/system/multi-user.target.wants/postgresql.service ] ||
  grep -lE '^[[:space:]]*auto' /etc/postgresql/*/*/start.conf | while read -r file; do
    echo "${file%/*} $(sed -n "s/^data_directory *= *'\([^']*\)'.*/\1/p" "${file%/*}/postgresql.conf" | tail -n 1)"
  done
