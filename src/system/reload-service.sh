# UNIT NO-COMMAND REJECTED: reloads a unit that the cluster runs. Ends with the first status if the unit has no reload command, and with
# the second if that command has failed while the program continues.
unit=$1
show() { systemctl show --value -p "$1" -- "$unit"; }
[ "$(show CanReload)" != no ] || exit "$2"
run=$(show InvocationID)
is_same_run() { systemctl -q is-active -- "$unit" && [ "$(show InvocationID)" = "$run" ]; }
# By default, the job would replace a stop that the cluster has just requested.
if ! systemctl reload --job-mode=fail -- "$unit"; then
  # A job that systemd has refused shows nothing about the files. The monitor reports a program that has ended.
  [ "$(show ReloadResult)" != success ] && is_same_run && exit "$3"
  exit 1
fi
# systemd reports success as soon as a signal is sent, also if the program then dies of it; and the cluster may restart it meanwhile.
sleep 2
is_same_run && exit
echo "it has ended after the reload; see \"journalctl -u $unit\" there" >&2
exit 1
