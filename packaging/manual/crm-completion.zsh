#compdef crm
# Completion of the cluster shell.

local line="${words[1,CURRENT-1]} $PREFIX" result=1
local -a candidates
candidates=(${(f)"$(${words[1]} --compgen ${#line} $line 2>/dev/null </dev/null)"})
(( $#candidates )) || { _files; return }

# A candidate lacks the part of the word up to its last colon.
compset -P '*:'
# A value follows "name=" and "ocf:" without a blank.
compadd -Q -S '' -- ${(M)candidates:#*[=:]} && result=0
compadd -- ${candidates:#*[=:]} && result=0
return result
