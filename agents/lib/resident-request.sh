# Functions of the agents that have a resident. They need the variables root and run_folder. POSIX shell.

# Exits with the result of the resident, or fails: see src/agents/resident.ts.
# The descriptor 3 is for the request, 4 for the answer, and 5 keeps the pipe of the answer open.
read_result() {
    # When this process ends, the read of a silent resident ends too.
    sleep 1 3>&- 4<&- >/dev/null 2>&1 &
    exec 5>&-
    printf '%s %s\n' $$ "$root" >&3
    read -r line <&4
    { kill -s KILL $!; wait $!; } 2>/dev/null
    [ "$line" = "begun $$" ] || return 1
    while read -r line <&4; do
        case $line in
            "error "*) printf '%s\n' "${line#error }" >&2 ;;
            "output "*) printf '%s\n' "${line#output }" ;;
            "exit $$ "[0-9]) echo end >&3; exit "${line##* }" ;;
            *) return 1 ;;
        esac
    done
    return 1
}

request_action() {
    resident=$run_folder/resident
    [ -O "$resident/session" ] && read -r session <"$resident/session" && kill -0 "$session" 2>/dev/null &&
        read_result 3<>"$resident/request" 5<>"$resident/answer" 4<"$resident/answer"
}
