# ADDRESSES RULE...: a rule is `PORT/PROTOCOL` or `high-availability`. It applies at once and after a boot, if firewalld or ufw is active.
# firewalld gets it in the default zone, and in those of the interfaces that have one of the addresses, which can be host names. Nothing is
# reloaded, because that would delete the runtime rules of others.
#
# It never fails: the port may be open already, and the command tests the connection afterwards.
open_firewall() (
  set +e
  export LC_ALL=C
  addresses=$1
  shift
  if firewall-cmd --state; then
    addresses=$(for name in $addresses; do getent ahosts "$name" || echo "$name"; done | awk '{ print $1 }' | sort -u)
    devices=$(for address in $addresses; do ip -o addr show to "$address"; done | awk '{ print $2 }' | sort -u)
    zones=$(firewall-cmd --get-default-zone; for device in $devices; do zone=$(firewall-cmd --get-zone-of-interface="$device") && echo "$zone"; done)
    for zone in $(echo "$zones" | sort -u); do for rule; do
      case $rule in */*) option=--add-port=$rule ;; *) option=--add-service=$rule ;; esac
      firewall-cmd --zone="$zone" "$option"
      firewall-cmd --permanent --zone="$zone" "$option"
    done; done
  fi
  if ufw status | grep -qx 'Status: active'; then for rule; do
    [ "$rule" != high-availability ] || rule=5405:5412/udp
    ufw allow "$rule" comment 'crm cluster'
  done; fi
  true
) >/dev/null 2>&1 </dev/null
