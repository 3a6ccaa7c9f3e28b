# FROM UNIT WORD...: starts `crm cluster roll` in a unit that ends with it, and that a reboot does not start again. Fails in a release without
# the roll, and on a host that reaches FROM only by a forwarded agent, which ends with the reboot.
from=$1 unit=$2
shift 2
crm help cluster roll >/dev/null && env -u SSH_AUTH_SOCK crm cluster run true "$from" >/dev/null &&
  systemd-run --quiet --collect --unit "$unit" --description 'crm cluster roll' --setenv HOME="$HOME" --setenv SUDO_USER="$SUDO_USER" \
    -p KillMode=mixed -p SuccessExitStatus=3 "$(command -v crm)" cluster roll "$@"
