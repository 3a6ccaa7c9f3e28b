# The delay of sbd is for a boot after a fencing. A start by a command of the shell needs none; the next boot deletes the file.
skip_start_delay() {
  skip_file=/run/systemd/system/sbd.service.d/sbd_delay_start_disabled.conf
  [ ! -e "$skip_file" ] || return 0
  mkdir -p "${skip_file%/*}" && printf '[Service]\nUnsetEnvironment=SBD_DELAY_START\n' >"$skip_file" && systemctl daemon-reload
}
