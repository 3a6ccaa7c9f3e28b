# Completion of the cluster shell. The package crmsh owns the name "crm" in this folder, and bash prefers that file if it exists.

_crm() {
  local line=${COMP_LINE:0:COMP_POINT} candidate
  local word=${line##*[[:space:]]}
  # A candidate lacks the part of the word up to its last colon, and bash replaces only the part in $2.
  local omitted=${word%"${word##*:}"} kept=${word%"$2"}

  COMPREPLY=()
  while IFS= read -r candidate; do
    candidate=$omitted$candidate
    [[ $candidate != "$word"* ]] || COMPREPLY+=("${candidate#"$kept"}")
  done < <("$1" --compgen "${#line}" "$line" 2>/dev/null </dev/null)

  [[ ${COMPREPLY-} != *[=:] ]] || compopt -o nospace
}

complete -o default -F _crm crm
