# CONFIG SOCKET NODE...: prints what protects a server of Galera on this host. An empty file or socket means the default.
# The other options and the agent's password stay on the host.
config=$1 socket=$2
shift 2
if command -v my_print_defaults >/dev/null; then
  echo installed yes
  my_print_defaults ${config:+"--defaults-file=$config"} --mysqld |
    sed -nE 's/^--(loose[-_])?wsrep[-_](allowlist|sst[-_]method)=/\2 /p' | sed 's/^sst.//'
  ! command -v mariadb-backup >/dev/null || echo backup yes
  for node; do timeout 5 getent ahosts "$node" | sed -n "s/ *STREAM.*//p" | while read -r address; do echo "address $node $address"; done; done

  # The agent runs the same file.
  (
    export OCF_RESOURCE_INSTANCE=check
    for file in /etc/sysconfig/clustercheck /etc/default/clustercheck; do
      # shellcheck disable=SC1090
      [ ! -f "$file" ] || { . "$file" >/dev/null; break; }
    done
    echo "login ${MYSQL_USERNAME:-root}"
  )

  # A bootstrap copies the option to the table. Only the table counts for a connection.
  for user in hacluster root mysql; do
    timeout 5 setpriv --reuid="$user" mysql --no-defaults ${socket:+"--socket=$socket"} --user="$user" --batch --skip-column-names --force <<END | grep . && break
SET wsrep_sync_wait = 0;
SELECT 'table missing' FROM DUAL WHERE NOT EXISTS (SELECT 1 FROM information_schema.global_variables WHERE variable_name = 'wsrep_allowlist');
SELECT 'table read' UNION ALL SELECT concat('row ', ip) FROM mysql.wsrep_allowlist;
END
  done
fi
