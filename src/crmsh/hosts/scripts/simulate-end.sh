# Prints the report of crm_simulate on the end of the maintenance mode.
file=$(mktemp) && cibadmin --query >"$file" &&
  CIB_file=$file crm_attribute --type crm_config --name maintenance-mode --update false >&2 &&
  crm_simulate --xml-file "$file" --simulate --output-as=xml
status=$?
rm -f "$file"
exit $status
