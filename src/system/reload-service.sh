# UNIT STATUS: reloads a unit that the cluster runs. Ends with that status if the unit has no reload command.
unit=$1
show() { systemctl show --value -p "$1" -- "$unit"; }
[ "$(show CanReload)" != no ] || exit "$2"
run=$(show InvocationID)
# By default, the job would replace a stop that the cluster has just requested.
systemctl reload --job-mode=fail -- "$unit" || exit 1
# systemd reports success as soon as a signal is sent, also if the program then dies of it; and the cluster may restart it meanwhile.
sleep 2
systemctl -q is-active -- "$unit" && [ "$(show InvocationID)" = "$run" ] && exit
echo "it has ended after the reload; see \"journalctl -u $unit\" there" >&2
exit 1
