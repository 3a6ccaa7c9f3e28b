# resident.sh LAUNCHER PROGRAM - the session of the process that stays between the monitors of a database: see src/agents/resident.ts.
# It works in the folder with the pipe "request".

# A monitor holds the pipe open from its request to the word "end". Fails if the monitor is killed or gives up before.
pass_request() {
    read -r request || return 0
    printf '%s\n' "$request"
    read -r word && [ "$word" = end ]
}

# Node.js notices nothing while it waits for a program or a disk. So a shell watches the monitor, and the end of either side ends all.
{
    while pass_request <request; do :; done
    kill -s KILL 0
} | {
    cd / && "$1" "$2" resident
    kill -s KILL 0
}
