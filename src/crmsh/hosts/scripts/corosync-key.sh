# Prints the digest of the key, and whether the file is newer than the running Corosync.
file=$(sed -n 's/^[[:space:]]*keyfile:[[:space:]]*//p' /etc/corosync/corosync.conf)
file=${file:-/etc/corosync/authkey}
if [ -e "$file" ]; then sha256sum <"$file" | sed 's/^/digest /'; else echo "missing $file"; fi
find "$file" -cnewer /run/corosync.pid | sed 's/^/changed /'
