/** The rows of the matrix: real programs under Debian's agents, and the faults and neighbours that apply to each. */
import { globSync } from 'node:fs';
import type { Fault } from './fault.ts';
import {
  BACKGROUND_JOB,
  moveBeside,
  moveWithClients,
  moveWithNewClients,
  PAUSE_SECONDS,
  pause,
  rotate,
  upgrade,
} from './neighbours.ts';

const [POSTGRES = '/usr/lib/postgresql/bin'] = globSync('/usr/lib/postgresql/*/bin');
export const NEEDED_FILES = [
  `${POSTGRES}/initdb`,
  '/usr/sbin/mariadbd',
  '/usr/bin/redis-server',
  '/usr/sbin/apache2',
  '/usr/sbin/nginx',
  '/usr/sbin/haproxy',
  '/usr/sbin/logrotate',
];
export const ADDRESS = '10.77.9.100';
const LONG_FAULT_SECONDS = 40;
const STOP_TIMEOUT_SECONDS = 60;

export interface Service {
  id: string;
  /** The agent and the parameters. */
  definition: string;
  intervalSeconds: number;
  /** The name under which observer.py reports a copy. */
  sign: string;
  hasWorkers?: boolean;
  /** The arguments of `client`. HOST stands for the address of each node. */
  client: string;
  /** /srv/ID is a file system that both nodes have, or that the resource mounts. */
  disk?: 'shared' | 'managed';
  files?: Record<string, string>;
  /** Creates the data, before and after the first start. */
  create?: string;
  fill?: string;
  /** Gives the next crash recovery some seconds of work. */
  dirty?: string;
  listWrites?: string;
  removeCopy: string;
  faults: Record<string, Fault>;
}

const DISK_FAULTS = {
  'frozen disk': { onDisk: `fsfreeze -f . && sleep ${LONG_FAULT_SECONDS} && fsfreeze -u .` },
  // ext4 releases reserved blocks when it writes them, so one filling would not last.
  'full disk': {
    onDisk: `timeout ${LONG_FAULT_SECONDS} sh -c 'while :; do dd if=/dev/zero bs=4k >>filler; sleep 0.3; done'; rm filler`,
    // A database fails only when it has used up the free space in its files.
    ownGapSeconds: LONG_FAULT_SECONDS,
  },
};

const listProcessFaults = (program: string) => ({
  'main process killed': { onHost: `pkill -KILL -ox ${program}` },
  'frozen process': {
    onHost: `pkill -STOP -ox ${program} && sleep ${LONG_FAULT_SECONDS} && { pkill -CONT -x ${program} || true; }`,
  },
});

const KILL_MARIADB = "pkill -KILL -x 'mysqld_safe|mariadbd'";
export const MARIADB: Service = {
  id: 'mariadb',
  definition: `ocf:heartbeat:mysql params binary=/usr/bin/mysqld_safe config=/etc/shop.cnf datadir=/srv/mariadb/data
    pid=/run/mysqld/mysqld.pid socket=/run/mysqld/mysqld.sock log=/var/log/mysqld.log`,
  intervalSeconds: 20,
  sign: 'mariadbd',
  client: 'mariadb HOST 3306',
  disk: 'shared',
  files: {
    '/etc/shop.cnf': `[mysqld]\nskip-name-resolve\nmax_connect_errors=1000000
innodb_buffer_pool_size=512M\ninnodb_log_file_size=400M\ninnodb_use_native_aio=0\n`,
  },
  create: 'mariadb-install-db --defaults-file=/etc/shop.cnf --user=mysql --datadir=/srv/mariadb/data',
  fill: `mariadb -e "create database shop; grant all on shop.* to shop identified by 'shop';
    use shop; create table writes (id bigint, text text);
    create table stock (id int primary key, text char(192)) select seq id, '' text from seq_1_to_250000"`,
  dirty: `mariadb shop -e "update stock set text = repeat(md5($$), 6)"`,
  listWrites: 'mariadb -N shop -e "select id from writes"',
  removeCopy: KILL_MARIADB,
  faults: {
    ...listProcessFaults('mariadbd'),
    'all killed': { onHost: KILL_MARIADB },
    reload: { onHost: 'pkill -HUP -x mariadbd' },
    'supervisor killed': { onHost: 'pkill -KILL -x mysqld_safe' },
    'moved with clients': moveBeside(
      '(echo "begin; delete from stock limit 1000;"; sleep 200) | mariadb shop',
    ),
    logrotate: rotate({ log: '/var/log/mysqld.log', reopen: 'mariadb-admin flush-logs' }),
    ...DISK_FAULTS,
  },
};

const AS_POSTGRES = `cd /; runuser -u postgres -- ${POSTGRES}`;
const POSTGRESQL: Service = {
  id: 'postgresql',
  definition: `ocf:heartbeat:pgsql params pgctl=${POSTGRES}/pg_ctl psql=${POSTGRES}/psql pgdata=/srv/postgresql/data`,
  intervalSeconds: 15,
  sign: 'postgres',
  hasWorkers: true,
  client: 'postgresql HOST 5432',
  disk: 'shared',
  create: `chown postgres /srv/postgresql; ${AS_POSTGRES}/initdb --no-sync --auth=trust /srv/postgresql/data
    cd /srv/postgresql/data; echo 'host all all all trust' >>pg_hba.conf
    printf "listen_addresses = '*'\\nautovacuum = off\\nmax_wal_size = 500MB\\n" >>postgresql.conf`,
  fill: `${AS_POSTGRES}/psql -c 'create table writes (id bigint, text text); create table stock (id int primary key)'`,
  dirty: `${AS_POSTGRES}/psql -c 'truncate stock; insert into stock select generate_series(1, 700000)'`,
  listWrites: `${AS_POSTGRES}/psql -Atc 'select id from writes'`,
  removeCopy: 'pkill -KILL -x postgres',
  faults: {
    restart: { onHost: `${AS_POSTGRES}/pg_ctl restart -D /srv/postgresql/data -l /tmp/restart.log || true` },
    ...listProcessFaults('postgres'),
    'worker killed': { onHost: "pkill -KILL -f '^postgres: checkpointer'" },
    reload: { onHost: 'pkill -HUP -ox postgres' },
    'all killed': { onHost: 'pkill -KILL -x postgres' },
    'moved with clients': moveBeside(`(echo "begin; lock stock;"; sleep 200) | ${POSTGRES}/psql -U postgres`),
    'moved with a job that ignores SIGTERM': {
      onHost: `${AS_POSTGRES}/psql -c "copy (select) to program 'cat; env --ignore-signal=TERM ${BACKGROUND_JOB}'"`,
      // `verify-stop` cannot tell it from a server that saves its data.
      ownGapSeconds: STOP_TIMEOUT_SECONDS,
      moves: 1,
    },
    'scripted pause': pause({
      stop: `${AS_POSTGRES}/pg_ctl stop -D /srv/postgresql/data`,
      start: `${AS_POSTGRES}/pg_ctl start -D /srv/postgresql/data`,
    }),
    ...DISK_FAULTS,
  },
};

const REDIS: Service = {
  id: 'redis',
  definition: 'ocf:heartbeat:redis params config=/etc/shop-redis.conf',
  intervalSeconds: 15,
  sign: 'redis-server',
  hasWorkers: true,
  client: 'redis HOST 6379',
  disk: 'shared',
  files: {
    '/etc/shop-redis.conf':
      'dir /srv/redis\nprotected-mode no\nappendonly yes\nappendfsync always\nsave ""\nenable-debug-command local\n',
  },
  create: 'chown redis /srv/redis',
  fill: `redis-cli debug populate 1500000 && redis-cli bgrewriteaof
    while redis-cli info | grep -q aof_rewrite_in_progress:1; do sleep 1; done`,
  listWrites: 'redis-cli -e smembers writes',
  removeCopy: 'pkill -KILL -x redis-server',
  faults: {
    ...listProcessFaults('redis-server'),
    'worker killed': { onHost: 'redis-cli bgsave && pkill -KILL -P $(pgrep -ox redis-server)' },
    reload: { onHost: 'redis-cli debug loadaof' },
    'moved with clients': moveWithClients(6379),
    'moved during a snapshot': { onHost: 'redis-cli bgsave', moves: 1 },
    ...DISK_FAULTS,
  },
};

const ORDER = 'curl -sf http://127.0.0.1/order';
const APACHE: Service = {
  id: 'apache',
  definition:
    'ocf:heartbeat:apache params configfile=/etc/apache2/apache2.conf statusurl=http://127.0.0.1/server-status client=curl',
  intervalSeconds: 10,
  sign: 'apache2',
  hasWorkers: true,
  client: 'http HOST 80',
  files: {
    '/etc/apache2/conf-enabled/order.conf': `LoadModule cgid_module /usr/lib/apache2/modules/mod_cgid.so
ScriptAlias /order /usr/share/order\n`,
    // As the mail() of PHP does when the other mail server is slow.
    '/usr/share/order': `#!/bin/sh\n${BACKGROUND_JOB}\nprintf 'Content-Type: text/plain\\n\\naccepted'\n`,
  },
  removeCopy: 'pkill -KILL -x apache2',
  faults: {
    ...listProcessFaults('apache2'),
    'worker killed': { onHost: 'pkill -KILL -nx apache2' },
    'all killed': { onHost: 'pkill -KILL -x apache2' },
    reload: { onHost: 'pkill -USR1 -ox apache2' },
    restart: { onHost: 'pkill -HUP -ox apache2' },
    'moved with clients': moveWithNewClients(80),
    'moved with a job': { onHost: ORDER, moves: 1 },
    'killed with a job': { onHost: `${ORDER} && pkill -KILL -x apache2` },
    'scripted pause': pause({ stop: '. /etc/apache2/envvars; apache2 -k stop', start: 'apache2 -k start' }),
    logrotate: rotate({ log: '/var/log/apache2/error.log', reopen: 'pkill -USR1 -ox apache2' }),
  },
};

const RUN_NGINX = '/usr/sbin/nginx -c /etc/shop-nginx.conf';
const NGINX: Service = {
  id: 'nginx',
  definition: 'ocf:heartbeat:nginx params configfile=/etc/shop-nginx.conf',
  intervalSeconds: 15,
  sign: 'nginx',
  hasWorkers: true,
  client: 'http HOST 8004',
  files: {
    '/etc/shop-nginx.conf': `pid /run/nginx.pid;\nerror_log /var/log/shop-nginx.log;\nevents {}
http { access_log off; server { listen 8004; return 200; } }\n`,
  },
  removeCopy: 'pkill -KILL -x nginx',
  faults: {
    'all killed': { onHost: 'pkill -KILL -x nginx' },
    'moved with clients': moveWithClients(8004),
    'scripted pause': pause({ stop: `${RUN_NGINX} -s stop`, start: RUN_NGINX }),
    // As in Debian's package, a new main process takes over the sockets.
    'package upgrade': upgrade({
      postinst: 'old=$(cat /run/nginx.pid); kill -USR2 $old; sleep 2; kill -QUIT $old',
    }),
    logrotate: rotate({ log: '/var/log/shop-nginx.log', reopen: `${RUN_NGINX} -s reopen` }),
    "logrotate of the cluster's logs": {
      onHost: 'logrotate --force /etc/logrotate.d/pacemaker* /etc/logrotate.d/corosync',
    },
  },
};

const HAPROXY: Service = {
  id: 'haproxy',
  definition: 'systemd:haproxy',
  intervalSeconds: 20,
  sign: 'haproxy',
  hasWorkers: true,
  client: 'http HOST 8005',
  files: {
    '/etc/haproxy/haproxy.cfg': `global\n maxconn 50\n nbthread 1
frontend site\n mode http\n timeout client 200s\n bind :8005\n http-request return status 200\n`,
  },
  removeCopy: 'systemctl stop haproxy; systemctl reset-failed haproxy',
  faults: {
    'all killed': { onHost: 'pkill -KILL -x haproxy' },
    // The old worker stays for its clients.
    'moved with clients after a reload': {
      onHost: `${moveWithClients(8005).onHost} && systemctl reload haproxy`,
      moves: 1,
    },
    'scripted pause that uses the port': pause({
      stop: 'systemctl stop haproxy',
      work: `python3 -c "import socket, time; port = socket.create_server(('', 8005)); time.sleep(${2 * PAUSE_SECONDS})"`,
      start: 'systemctl start haproxy',
    }),
    'package upgrade': upgrade({
      preinst: 'systemctl stop haproxy',
      postinst: `sleep ${PAUSE_SECONDS}; systemctl start haproxy`,
    }),
    // A package starts no unit that is disabled.
    'long package upgrade without a start': upgrade({
      preinst: 'systemctl stop haproxy',
      postinst: 'sleep 60',
    }),
  },
};

const defineUnit = (id: string, port: number, settings: string): Service => ({
  id,
  definition: `systemd:${id}`,
  intervalSeconds: 10,
  sign: id,
  client: `http HOST ${port}`,
  files: {
    [`/etc/systemd/system/${id}.service`]: `[Service]\nExecStart=/matrix/${id} ${port} /matrix/${id}.down
ExecReload=kill -HUP $MAINPID\n${settings}\n`,
  },
  create: `cp /matrix/shop.py /matrix/${id}`,
  removeCopy: `systemctl stop ${id}; systemctl reset-failed ${id}; rm -f /matrix/${id}.down`,
  faults: {
    ...listProcessFaults(id),
    reload: { onHost: `systemctl reload ${id}` },
    restart: { onHost: `systemctl restart ${id} || true` },
    'moved with a job': { onHost: `pkill -USR1 -ox ${id}`, moves: 1 },
    'dependency down': {
      onHost: `touch /matrix/${id}.down; sleep ${LONG_FAULT_SECONDS}; rm /matrix/${id}.down`,
    },
  },
});

/** As the units of cron and sshd, whose jobs and sessions outlive a stop. */
const JOBS: Service = {
  ...defineUnit('jobs', 8003, 'KillMode=process'),
  faults: {
    'moved with a job': { onHost: 'pkill -USR1 -ox jobs', moves: 1 },
    'killed with a job': { onHost: 'pkill -USR1 -ox jobs; sleep 1; pkill -KILL -ox jobs' },
  },
};

/** Each of its stops leaves the unit failed, and nothing of the service. systemd mounts its cache for the first start, and keeps it. */
const SLOPPY_UNIT = defineUnit(
  'sloppy',
  8006,
  `ExecStartPre=ls /var/cache/sloppy
ExecStop=pkill -F /run/sloppy.pid
ExecStopPost=rmdir /var/cache/sloppy
[Unit]
RequiresMountsFor=/var/cache/sloppy`,
);
const SLOPPY: Service = {
  ...SLOPPY_UNIT,
  files: {
    ...SLOPPY_UNIT.files,
    '/etc/systemd/system/var-cache-sloppy.mount':
      '[Mount]\nWhat=cache\nWhere=/var/cache/sloppy\nType=tmpfs\n',
  },
  faults: { 'moved and moved back': { moves: 2 }, ...SLOPPY_UNIT.faults },
};

const setLinkDown = (seconds: number) => ({
  onHost: `ip link set front down; sleep ${seconds}; ip link set front up`,
});
export const IP_ADDRESS: Service = {
  id: 'address',
  definition: `ocf:heartbeat:IPaddr2 params ip=${ADDRESS}`,
  intervalSeconds: 10,
  sign: 'address',
  client: `ping ${ADDRESS}`,
  removeCopy: `ip address del ${ADDRESS}/24 dev front`,
  faults: {
    removed: { onHost: `ip address del ${ADDRESS}/24 dev front` },
    'link down for 1 s': setLinkDown(1),
    'link down for 3 s': setLinkDown(3),
    // It outlasts the monitor and the stop, also under a slow manager. Otherwise chance would decide whether the address stays.
    [`link down for ${LONG_FAULT_SECONDS} s`]: setLinkDown(LONG_FAULT_SECONDS),
    'link configured again': {
      onHost: 'ip address flush dev front; ip link set front down; sleep 2; sh /etc/front-up',
    },
    // As behind a load balancer with direct routing. The second move stops a resource that has started beside that address.
    'moved with the address on a second link': {
      onAllNodes: `ip link add direct type bridge && ip link set direct arp off up && ip address add ${ADDRESS}/32 dev direct`,
      moves: 2,
      undo: 'ip link delete direct',
    },
  },
};

export const defineMount = (id: string) =>
  `ocf:heartbeat:Filesystem params device=/var/lib/${id}.disk directory=/srv/${id} fstype=ext4`;
const FILE_SYSTEM: Service = {
  id: 'files',
  definition: defineMount('files'),
  intervalSeconds: 10,
  sign: '/srv/files',
  client: 'file /srv/files/shop/writes',
  disk: 'managed',
  fill: 'mkdir /srv/files/shop',
  listWrites: "grep -oE '[0-9]{16}$' /srv/files/shop/writes",
  removeCopy: 'umount /srv/files',
  faults: {
    removed: { onHost: 'umount -l /srv/files' },
    'mounted again': { onHost: 'umount -l /srv/files; mount /var/lib/files.disk /srv/files || true' },
    'moved with clients': moveBeside('cd /srv/files && exec sleep 200 >report'),
    ...DISK_FAULTS,
  },
};

export const SERVICES = [
  MARIADB,
  POSTGRESQL,
  REDIS,
  APACHE,
  NGINX,
  HAPROXY,
  defineUnit('unit', 8001, ''),
  defineUnit('restarted-unit', 8002, 'Restart=on-failure\nRestartSec=2'),
  JOBS,
  SLOPPY,
  IP_ADDRESS,
  FILE_SYSTEM,
];

/** A service of an agent moves at its first failure, where a second copy does the most harm. A unit has to outlast its dependency. */
export const findThreshold = ({ definition }: Service): number =>
  definition.startsWith('ocf:') ? 1 : 1_000_000;

export const formatPrimitive = ({
  id,
  definition,
  intervalSeconds,
}: Pick<Service, 'id' | 'definition' | 'intervalSeconds'>) =>
  `primitive ${id} ${definition.replace(/\s+/g, ' ')} op monitor interval=${intervalSeconds}s timeout=20s op start timeout=120s op stop timeout=${STOP_TIMEOUT_SECONDS}s`;
