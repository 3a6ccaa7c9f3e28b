# The agent prefers these to systemd, and then does not stop nfsdcld, unless a drop-in ties that unit to another.
if [ "$(systemctl show -P LoadState nfsdcld)$(systemctl show -P PartOf,BindsTo nfsdcld)" = loaded ]; then
  for file in /etc/init.d/nfsserver /etc/init.d/nfs /etc/init.d/nfs-kernel-server; do [ ! -x "$file" ] || echo "$file"; done
fi
