# The commands of docs/operating/replicated-database.md, for a judge that sources this file. It gives $hosts, $package and the functions on, put and broken.
keys=$(mktemp -d) && ssh-keygen -q -t ed25519 -N '' -f "$keys/id"
for name in $hosts; do
  # The guide begins with the package, logins by ssh, a cluster and its fencing.
  on "$name" "dpkg -i '$package'" >/dev/null 2>&1 || broken 'installation'
  put "$name" /root/.ssh/id_ed25519 600 <"$keys/id"
  put "$name" /root/.ssh/authorized_keys 600 <"$keys/id.pub"
  on "$name" 'systemctl -q enable --now ssh' 2>/dev/null
  on "$name" "echo 'host all all 10.77.0.0/24 scram-sha-256' >>/etc/postgresql/15/main/pg_hba.conf"
done
rm -r "$keys"
on node1 "/usr/bin/crm cluster init -y $(printf -- '-N %s ' $hosts)" >&2 || broken 'no cluster'
# Of two nodes, one must win the race to fence the other.
delay=$([ "$(echo $hosts | wc -w)" != 2 ] || echo 'pcmk_delay_base=node1:5s')
on node1 "/usr/bin/crm configure primitive power stonith:fence_lab params pcmk_host_list=$(echo $hosts | tr ' ' ,) $delay" >&2 || broken 'no fencing'

on node1 "/usr/bin/crm script run postgresql ip=10.77.0.100 primary=node1 replace=$(echo ${hosts#node1} | tr ' ' ,)" >&2 || broken 'no database'
