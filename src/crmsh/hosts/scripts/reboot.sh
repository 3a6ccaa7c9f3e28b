# LOCK. A roll without a command has not waited for the lock.
if ! flock -n "$1" true; then echo 'the command of an earlier roll still runs' >&2; exit 1; fi
systemctl --no-block reboot
