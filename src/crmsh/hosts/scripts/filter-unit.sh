# Keeps the section Service of the unit in its input, without the lines that act on anything but the daemon: systemd would give the folders
# of the running cluster manager to root. A backslash continues a line.
awk '/^[ \t]*[#;]/ { next }
  !continued && /^[ \t]*\[/ { service = /\[Service\]/ }
  !continued { kept = service && !/^[ \t]*(Exec(Start|Stop|Reload|Condition)[A-Za-z]*|(Runtime|State|Cache|Logs)Directory|PIDFile|BusName|Sockets|(Failure|StartLimit)Action)[ \t]*=/ }
  service && /^[ \t]*RuntimeDirectory[ \t]*=(.* )?crm( |$)/ { print "ReadWritePaths=/run/crm" }
  kept { print } { continued = /\\\r?$/ }'
