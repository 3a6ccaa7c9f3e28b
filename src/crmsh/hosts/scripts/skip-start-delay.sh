# The delay of sbd is for a boot after a fencing. A start by a command of the shell needs none; the next boot deletes the file.
skip_file=/run/systemd/system/sbd.service.d/sbd_delay_start_disabled.conf
if [ ! -e "$skip_file" ] && grep -Eiqs '^\s*SBD_DELAY_START\s*=\s*\W?([1-9yt]|on)' /etc/default/sbd /etc/sysconfig/sbd; then
  mkdir -p "${skip_file%/*}" && printf '[Service]\nUnsetEnvironment=SBD_DELAY_START\n' >"$skip_file" && systemctl daemon-reload
fi
