/** The daemon of a remote node, and its key. */

/**
 * Sets `$key` to the path of the key, and `$certificate` if the host uses X.509 instead. `setting` reads a variable as systemd does for
 * the daemons: it ignores a line with `export`, and a `#` after a value is a part of that value.
 */
export const FIND_KEY = String.raw`setting() {
  for settings in /etc/default/pacemaker /etc/sysconfig/pacemaker; do cat $settings 2>/dev/null || :; echo; done | tr '\r' '\n' |
    LC_ALL=C sed -En "s/\s+$//; s/^\s*$1\s*=\s*//p" | tail -n 1 | sed -E "s/^'([^']*)'\s*/\1/; t"'; s/^"([^"]*)"\s*/\1/; t; s/\\(.)/\1/g'
}
key=$(setting PCMK_authkey_location); [ -n "$key" ] || key=/etc/pacemaker/authkey; certificate=$(setting PCMK_cert_file)`;
