# COMMAND...: a shell with a time limit, which runs the input. That input is `{ QUESTIONS; } | cat`.
#
# The limit kills its whole process group, and itself. So it also returns if a process cannot be killed, which then holds only the pipe to `cat`.
"$@" 2>/dev/null
[ $? != 137 ] || printf '\n%s\n' '-- crm: timeout --'
