# Prints the interfaces of Corosync's connections:
#
#   link NUMBER INTERFACE    the interface that has the address of a link
#   device INTERFACE         the interface of the route to the quorum device
addresses=$(ip -o addr)
timeout 10 corosync-cfgtool -s | while read -r word _ value _; do
  case $word in
    LINK) link=$value ;;
    addr) printf '%s\n' "$addresses" | while read -r _ interface _ address _; do
      [ "${address%/*}" != "${value%\(*}" ] || echo "link $link $interface"
    done ;;
  esac
done
server=$(timeout 10 corosync-cmapctl -g quorum.device.net.host | sed -n 's/.* = //p')
[ -z "$server" ] || timeout 5 getent ahosts "$server" | {
  read -r address _ && ip -o route get "$address" | sed -n 's/.* dev \([^ ]*\).*/device \1/p'
}
