. ./skip-start-delay.sh
! systemctl --quiet is-enabled sbd 2>/dev/null || skip_start_delay
systemctl start corosync || exit
# The client of the quorum device stops with Corosync, but does not start with it. The services need not wait for its repair.
! grep -Eqs '^[[:space:]]*device[[:space:]]*[{]' /etc/corosync/corosync.conf || systemctl start corosync-qdevice || :
systemctl start corosync pacemaker
