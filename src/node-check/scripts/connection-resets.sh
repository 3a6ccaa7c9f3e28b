# Prints each lack of this host for `reset-connections`: `ss`, `destroy`, `nft` or `tables`.
command -v ss >/dev/null || echo ss

# `ss -K` also succeeds if the kernel cannot end a socket. A host without the settings of its kernel gets no finding.
release=$(uname -r)
{ cat "/boot/config-$release" || cat "/lib/modules/$release/config" || gzip -dc /proc/config.gz; } |
  sed -n 's/^# CONFIG_INET_DIAG_DESTROY is not set$/destroy/p'

if ! command -v nft >/dev/null; then echo nft
elif [ "$(id -u)" = 0 ] && ! nft list tables >/dev/null; then echo tables
fi
