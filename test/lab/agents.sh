# Prepares the services of agents.crm on a host: their configuration and empty databases.
set -e
mkdir -p /srv/web /srv/target /srv/pg /srv/db /srv/redis /run/redis /run/postgresql
echo hello > /srv/web/index.html
cat > /srv/nginx.conf <<END
user root;
pid /run/nginx.pid;
error_log /srv/nginx.log;
events {}
http { access_log off; server { listen 127.0.0.1:8081; root /srv/web; } }
END
cat > /srv/apache.conf <<END
ServerName localhost
ServerRoot /usr/lib/apache2
Listen 127.0.0.1:8082
PidFile /run/apache.pid
ErrorLog /srv/apache.log
LoadModule mpm_event_module modules/mod_mpm_event.so
LoadModule authz_core_module modules/mod_authz_core.so
LoadModule status_module modules/mod_status.so
DocumentRoot /srv/web
<Location /server-status>
SetHandler server-status
</Location>
END
cat > /etc/haproxy/haproxy.cfg <<END
defaults
  mode http
  timeout connect 1s
  timeout client 1s
  timeout server 1s
frontend web
  bind 127.0.0.1:8083
END
printf 'pid file = /run/rsyncd.pid\n[web]\npath = /srv/web\n' > /srv/rsyncd.conf
printf 'dir /srv/redis\nport 6390\n' > /srv/redis.conf
# IPsrcaddr changes the source address of the default route.
ip route add default via 10.77.0.1 dev eth0
# MailTo needs a program that sends mail.
printf '#!/bin/sh\ncat > /srv/mail\n' > /usr/bin/mail
chmod +x /usr/bin/mail
chown -R postgres /srv/pg /run/postgresql
chmod 700 /srv/pg
su postgres -c '/usr/lib/postgresql/*/bin/initdb -D /srv/pg' > /srv/pg.log 2>&1
chown mysql /srv/db
mariadb-install-db --user=mysql --datadir=/srv/db > /srv/db.log 2>&1
chown redis /srv/redis /run/redis
# The agent galera queries the server only at the default socket.
install -d -o mysql /run/mysqld
cp -a /srv/db /srv/galera
printf 'version: 2.1\nuuid: 11111111-1111-1111-1111-111111111111\nseqno: 0\nsafe_to_bootstrap: 1\n' > /srv/galera/grastate.dat
chown mysql /srv/galera/grastate.dat
cat > /srv/galera.cnf <<END
[mysqld]
binlog_format=ROW
wsrep_on=ON
wsrep_provider=/usr/lib/galera/libgalera_smm.so
wsrep_provider_options=gcache.size=4M
END
# A script stands in for the commands of Db2: a standby database that can take over. The agent only checks that ksh exists.
ln -sf /bin/sh /usr/bin/ksh
useradd --create-home --home-dir /srv/db2 db2inst
mkdir -p /srv/db2/sqllib/bin
cd /srv/db2/sqllib
echo 'export DB2INSTANCE=db2inst PATH=/srv/db2/sqllib/bin:$PATH' > db2profile
cat > bin/db2 <<'END'
#!/bin/sh
role=/srv/db2/role
case ${0##*/}:$1 in
  db2start:*) echo Standby > $role ;;
  db2stop:*) rm $role ;;
  db2nps:*) if [ -e $role ]; then printf 'db2inst  1 db2%s\n' sysc wdog ckpwd acd; fi ;;
  db2pd:*) printf 'Role State\n%s Peer\n' "$(cat $role)" ;;
  db2:get) printf 'HADR database role = STANDBY\nHADR_TIMEOUT = 60\nHADR_PEER_WINDOW = 60\n' ;;
  db2:takeover) echo Primary > $role ;;
esac
END
chmod +x db2profile bin/db2
for command in db2start db2stop db2nps db2pd; do ln -s db2 bin/$command; done
