# PID: prints the boot and the start of a process, or nothing if it does not exist.
start=$(sed 's/.*) //' "/proc/$1/stat" 2>/dev/null | cut -d ' ' -f 20)
[ -z "$start" ] || echo "$(cut -c 1-8 /proc/sys/kernel/random/boot_id)-$start"
