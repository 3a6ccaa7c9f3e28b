# Prints `link NAME FLAGS`, `address NAME PREFIX`, `route NAME PREFIX` for each route without a gateway, `no_promotion NAME` for each
# interface without `promote_secondaries`, and `static FILE:LINE` for the addresses of a boot.
ip -o link | sed -En 's/^[0-9]+: ([^:@]+)[^<]*<([^>]*)>.*/link \1 \2/p'
ip -o addr | while read -r _ device _ address _; do echo "address $device $address"; done
{ ip -o route; ip -o -6 route; } | while read -r prefix word device _; do
  [ "$word" = dev ] || continue
  case $prefix in
    *[!0-9a-f.:/]*) ;;
    */*) echo "route $device $prefix" ;;
    *:*) echo "route $device $prefix/128" ;;
    *) echo "route $device $prefix/32" ;;
  esac
done
grep -lxs 0 /proc/sys/net/ipv4/conf/*/promote_secondaries | sed -E 's|.*/([^/]+)/[^/]+$|no_promotion \1|'
# Those of ifupdown, systemd-networkd and NetworkManager. netplan writes to /run.
grep -HiEos "^[[:space:]]*(address|ipaddr)[0-9]*[[:space:]=\"']+[0-9a-f.:]+" \
  /etc/network/interfaces /etc/network/interfaces.d/* /etc/systemd/network/*.network /run/systemd/network/*.network \
  /etc/NetworkManager/system-connections/* /etc/sysconfig/network*/ifcfg-* | while IFS= read -r line; do printf 'static %s\n' "$line"; done
