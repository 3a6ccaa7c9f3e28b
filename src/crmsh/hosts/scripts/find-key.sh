# Sets `key` to the path of the key for remote nodes, and `certificate` if the host uses X.509 instead.
# shellcheck disable=SC2034 # for the scripts that include this one

# NAME: a variable as systemd reads it for the daemons. A line with `export` is ignored, and a `#` after a value is a part of that value.
setting() {
  for settings in /etc/default/pacemaker /etc/sysconfig/pacemaker; do cat $settings 2>/dev/null || :; echo; done | tr '\r' '\n' |
    LC_ALL=C sed -En "s/\s+$//; s/^\s*$1\s*=\s*//p" | tail -n 1 | sed -E "s/^'([^']*)'\s*/\1/; t"'; s/^"([^"]*)"\s*/\1/; t; s/\\(.)/\1/g'
}
key=$(setting PCMK_authkey_location)
[ -n "$key" ] || key=/etc/pacemaker/authkey
certificate=$(setting PCMK_cert_file)
