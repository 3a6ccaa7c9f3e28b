/** The rows of the matrix: real programs under Debian's agents, and the faults that apply to each. */
import { globSync } from 'node:fs';

const [POSTGRES = '/usr/lib/postgresql/bin'] = globSync('/usr/lib/postgresql/*/bin');
export const NEEDED_FILES = [
  `${POSTGRES}/initdb`,
  '/usr/sbin/mariadbd',
  '/usr/bin/redis-server',
  '/usr/sbin/apache2',
];
export const ADDRESS = '10.77.9.100';
const LONG_FAULT_SECONDS = 40;

/** Shell commands. `onHost` runs where the service is; `onDisk` in its file system, where no fencing interrupts it. */
export type Fault = { onHost: string } | { onDisk: string };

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
    ...DISK_FAULTS,
  },
};

const APACHE: Service = {
  id: 'apache',
  definition:
    'ocf:heartbeat:apache params configfile=/etc/apache2/apache2.conf statusurl=http://127.0.0.1/server-status client=curl',
  intervalSeconds: 10,
  sign: 'apache2',
  hasWorkers: true,
  client: 'http HOST 80',
  removeCopy: 'pkill -KILL -x apache2',
  faults: {
    ...listProcessFaults('apache2'),
    'worker killed': { onHost: 'pkill -KILL -nx apache2' },
    'all killed': { onHost: 'pkill -KILL -x apache2' },
    reload: { onHost: 'pkill -USR1 -ox apache2' },
    restart: { onHost: 'pkill -HUP -ox apache2' },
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
    'dependency down': {
      onHost: `touch /matrix/${id}.down; sleep ${LONG_FAULT_SECONDS}; rm /matrix/${id}.down`,
    },
  },
});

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
    'link down for 15 s': setLinkDown(15),
    'link configured again': {
      onHost: 'ip address flush dev front; ip link set front down; sleep 2; sh /etc/front-up',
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
    ...DISK_FAULTS,
  },
};

export const SERVICES = [
  MARIADB,
  POSTGRESQL,
  REDIS,
  APACHE,
  defineUnit('unit', 8001, ''),
  defineUnit('restarted-unit', 8002, 'Restart=on-failure\nRestartSec=2'),
  IP_ADDRESS,
  FILE_SYSTEM,
];

export const formatPrimitive = ({
  id,
  definition,
  intervalSeconds,
}: Pick<Service, 'id' | 'definition' | 'intervalSeconds'>) =>
  `primitive ${id} ${definition.replace(/\s+/g, ' ')} op monitor interval=${intervalSeconds}s timeout=20s op start timeout=120s op stop timeout=60s`;
