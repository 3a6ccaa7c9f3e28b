# FILE...: prints `INDEX ADDRESS` with the last bind-address that each option file of MariaDB or MySQL gives its server.
# The other options stay on the host, because they can have passwords.
i=0
for file; do
  my_print_defaults --defaults-file="$file" mysqld server mariadb mariadbd 2>/dev/null |
    sed -n "s/^--bind[-_]address=/$i /p" | tail -n 1
  i=$((i + 1))
done
