# DATADIR: prints `uuid UUID` from the state of Galera, `database NAME` for each folder with a table, and `running yes` if a server of Galera works there.
[ ! -d "$1/mysql" ] || sed -n 's/^uuid: */uuid /p' "$1/grastate.dat"
for folder in "$1"/*/; do
  for table in "$folder"*.frm; do
    [ ! -e "$table" ] || echo "database $(basename -- "$folder")"
    break
  done
done
for pid in $(pidof mariadbd mysqld); do
  if [ "$(readlink "/proc/$pid/cwd")" = "$(readlink -f -- "$1")" ] && grep -q libgalera "/proc/$pid/maps"; then echo running yes; fi
done
