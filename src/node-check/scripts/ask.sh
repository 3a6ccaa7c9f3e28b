# SECONDS. Runs its input in children that can be killed. That input is `{ QUESTIONS; } | cat`.
#
# `timeout` kills its whole process group, and itself. So it also returns if a process cannot be killed, which then holds only the pipe to `cat`.
timeout -s KILL "$1" sh 2>/dev/null
[ $? != 137 ] || printf '\n%s\n' '-- crm: timeout --'
