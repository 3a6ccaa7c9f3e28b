/**
 * WordPress and sysbench on a replicated MariaDB of two servers, whose data are on the disk of the machine.
 *
 *   GIGABYTES      the size of the database (default: 2); the folder for temporary files needs five times as much
 *   BENCH_SECONDS  the time of each measurement of sysbench (default: 60)
 */
import assert from 'node:assert/strict';
import { chmodSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DURABLE_SETTINGS } from '../../src/core/mariadb/server-options.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { testOnHosts } from './lab-test.ts';
import {
  ADDRESS,
  CREATE_SHOP,
  createCluster,
  DATA,
  formatOptionFile,
  formatServerOptions,
  formatSetUp,
  formatSql,
  NEEDED_FILES,
  STRAY_WRITE,
  toAddress,
  waitForRecord,
} from './mariadb.ts';
import { Judge } from './mariadb-judge/judge.ts';

const { GIGABYTES = '2', BENCH_SECONDS = '60' } = process.env;
const CLIENT = 'node3';
const SITE = 'http://127.0.0.1:8080';
const WORDPRESS = '/usr/share/wordpress';
const WORDPRESS_SETTINGS = '/etc/wordpress/config-default.php';
/** The set-up demands the same folder on each node. */
const DISK = '/srv/disk';
const COPY_MS = 180_000 + 300_000 * Number(GIGABYTES);

async function startServers(servers: Hosts): Promise<void> {
  chmodSync(servers.sharedFolder, 0o755);
  await servers.executeOnAll(`set -e; ${formatServerOptions([])}
    disk=${servers.sharedFolder}/$(uname -n); mkdir $disk; cp -a ${DATA} $disk; rm -r ${DATA}
    mkdir ${DISK}; echo $disk ${DISK} none bind >>/etc/fstab; mount ${DISK}; ln -s ${DISK}/mysql ${DATA}
    systemctl enable --now mariadb`);
}

const CREATE_BENCH = formatSql(
  "CREATE DATABASE bench; CREATE USER bench IDENTIFIED BY 'secret'; GRANT ALL ON bench.* TO bench",
);

const formatSysbench = (host: string, words: string): string =>
  `sysbench oltp_read_write --mysql-host=${host} --mysql-user=bench --mysql-password=secret --mysql-db=bench --table-size=20000 --threads=4 ${words}`;

/** Each measurement has a new table. */
async function measureCommits(hosts: Hosts, host: string): Promise<number> {
  const steps = ['cleanup', 'prepare', `--time=${BENCH_SECONDS} run`];
  const output = await hosts.execute(CLIENT, steps.map(words => formatSysbench(host, words)).join(' && '));
  return Number(/transactions: +\d+ +\(([\d.]+) per sec/.exec(output)?.[1] ?? assert.fail(output));
}

/** Semi-synchronous replication as in MariaDB's manual, with the durability of the agent. It leaves the servers as they were. */
async function measureByHand(hosts: Hosts, servers: Hosts): Promise<number> {
  const options = [
    ...Object.entries(DURABLE_SETTINGS).map(([name, value]) => `${name}=${value}`),
    ...['log_bin=by-hand', 'relay_log=by-hand-relay', 'log_slave_updates', 'rpl_semi_sync_slave_enabled'],
    'server_id=$(uname -n | tr -d a-z)',
  ];
  await servers.executeOnAll(`${formatOptionFile('91-by-hand', options)}; systemctl restart mariadb`);
  await hosts.execute(
    'node1',
    formatSql(`CREATE USER replica IDENTIFIED BY 'secret'; GRANT REPLICATION SLAVE ON *.* TO replica;
      SET GLOBAL rpl_semi_sync_master_enabled = ON`),
  );
  await hosts.execute(
    'node2',
    formatSql(
      "CHANGE MASTER TO MASTER_HOST = 'node1', MASTER_USER = 'replica', MASTER_PASSWORD = 'secret'; START SLAVE",
    ),
  );
  await hosts.execute('node1', CREATE_BENCH);

  const rate = await measureCommits(hosts, toAddress('node1'));
  const status = await hosts.execute('node1', formatSql("SHOW STATUS LIKE 'Rpl_semi_sync_master_no_tx'"));
  assert.match(status, /\t0$/m, 'the replica has confirmed each commit');

  await hosts.execute('node2', formatSql('STOP SLAVE; RESET SLAVE ALL'));
  await servers.executeOnAll(
    `systemctl stop mariadb && rm /etc/mysql/mariadb.conf.d/91-by-hand.cnf ${DATA}/by-hand* && systemctl start mariadb`,
  );
  return rate;
}

async function fillDatabase(hosts: Hosts): Promise<void> {
  await hosts.execute(
    'node1',
    formatSql('CREATE TABLE shop.pictures (id INT PRIMARY KEY, bytes VARBINARY(1000))'),
  );
  const rowCount = Number(GIGABYTES) * 1e6;
  for (let first = 1; first <= rowCount; first += 100_000) {
    const numbers = `shop.seq_${first}_to_${Math.min(first + 99_999, rowCount)}`;
    await hosts.execute(
      'node1',
      formatSql(`INSERT INTO shop.pictures SELECT seq, RANDOM_BYTES(1000) FROM ${numbers}`),
    );
  }
}

/** A blog on the host of the clients. Its owner writes comments, because WordPress slows visitors down. */
class Blog {
  readonly #hosts: Hosts;
  /** The texts that WordPress has accepted. */
  readonly #comments: string[] = [];
  #attempts = 0;

  constructor(hosts: Hosts) {
    this.#hosts = hosts;
  }

  #request(path: string, fields: Readonly<Record<string, string>>): Promise<string> {
    const form = new URLSearchParams(fields);
    const curl = `curl -s -m 120 -b /root/cookies -c /root/cookies -w '%{http_code} %{redirect_url}'`;
    return this.#hosts.execute(CLIENT, `${curl} -d '${form}' '${SITE}/${path}'`);
  }

  /** On the plain server of node1. */
  async install(): Promise<void> {
    await this.#hosts.execute(
      'node1',
      formatSql("CREATE DATABASE blog; CREATE USER blog IDENTIFIED BY 'secret'; GRANT ALL ON blog.* TO blog"),
    );
    await this.#hosts.execute(
      CLIENT,
      `cat >${WORDPRESS_SETTINGS} <<'END'
<?php
define('DB_NAME', 'blog');
define('DB_USER', 'blog');
define('DB_PASSWORD', 'secret');
define('DB_HOST', '${toAddress('node1')}');
define('WP_HTTP_BLOCK_EXTERNAL', true);
define('DISABLE_WP_CRON', true);
END
      systemd-run -q -E PHP_CLI_SERVER_WORKERS=4 php -S ${new URL(SITE).host} -t ${WORDPRESS}
      curl -s -o /dev/null --retry 30 --retry-delay 1 --retry-connrefused ${SITE}/wp-admin/install.php`,
    );

    const page = await this.#request('wp-admin/install.php?step=2', {
      weblog_title: 'Blog',
      user_name: 'owner',
      admin_password: 'secret',
      admin_password2: 'secret',
      admin_email: 'owner@example.org',
    });
    assert.match(page, /Success!/);
    assert.match(await this.#request('wp-login.php', { log: 'owner', pwd: 'secret' }), /^302 /);
    await this.expectComment();
  }

  async useAddress(): Promise<void> {
    await this.#hosts.execute(
      CLIENT,
      `sed -i "s/'${toAddress('node1')}'/'${ADDRESS}'/" ${WORDPRESS_SETTINGS}`,
    );
  }

  async #comment(): Promise<boolean> {
    const comment = `Comment ${++this.#attempts}.`;
    const answer = await this.#request('wp-comments-post.php', { comment_post_ID: '1', comment }).catch(
      () => '',
    );
    const isAccepted = /^302 .*#comment-[1-9]/.test(answer);
    if (isAccepted) this.#comments.push(comment);
    return isAccepted;
  }

  expectComment(): Promise<void> {
    return waitUntil('WordPress accepts a comment', () => this.#comment(), 180_000);
  }

  async commentDuring(work: Promise<unknown>): Promise<void> {
    let hasEnded = false;
    const comments = waitUntil('the work ends', () => this.#comment().then(() => hasEnded), 2 * COPY_MS);
    await Promise.all([work.finally(() => (hasEnded = true)), comments]);
  }

  async expectAllComments(): Promise<void> {
    const page = await this.#hosts.execute(CLIENT, `curl -sfL '${SITE}/?p=1'`);
    const lost = this.#comments.filter(comment => !page.includes(comment));
    assert.deepEqual(lost, [], 'the page lacks accepted comments');
    console.log(
      `WordPress shows all ${this.#comments.length} comments that it has accepted in ${this.#attempts} requests`,
    );
  }
}

/**
 * Returns a function that waits for the next commits of sysbench. It ends with its connections, and is started again: its own code for
 * a new connection crashes in 1.0.20. It has no timeout for an answer, which a lost host never sends, so each run has one.
 */
async function startLoad(hosts: Hosts): Promise<() => Promise<void>> {
  const log = join(hosts.sharedFolder, 'sysbench.log');
  const run = `timeout -s KILL 30 stdbuf -oL ${formatSysbench(ADDRESS, '--time=0 --report-interval=1 run')} >>${log} 2>&1`;
  await hosts.execute(
    CLIENT,
    `touch ${log}; systemd-run -q --unit=load sh -c 'while true; do ${run}; sleep 1; done'`,
  );

  const countBusySeconds = (): number => readFileSync(log, 'utf8').match(/ tps: (?!0\.00)/g)?.length ?? 0;
  return async () => {
    const count = countBusySeconds();
    await waitUntil('sysbench commits', async () => countBusySeconds() > count + 2).catch(error =>
      assert.fail(`${error.message}\n${readFileSync(log, 'utf8').slice(-2000)}`),
    );
  };
}

async function measureSeconds(work: () => Promise<unknown>): Promise<string> {
  const begin = Date.now();
  await work();
  return `${Math.round((Date.now() - begin) / 1000)} s`;
}

testOnHosts(
  `WordPress and sysbench run through a switchover, a failover and the repair of ${GIGABYTES} GB`,
  3,
  async hosts => {
    const servers = hosts.selectFirst(2);
    const blog = new Blog(hosts);
    await startServers(servers);
    const rateByHand = await measureByHand(hosts, servers);

    await hosts.execute('node1', CREATE_SHOP);
    await Promise.all([blog.install(), fillDatabase(hosts), createCluster(servers)]);
    const setUpTime = await measureSeconds(async () =>
      console.log(await hosts.execute('node1', formatSetUp(servers.names))),
    );
    console.log(`set-up of ${GIGABYTES} GB: ${setUpTime}`);
    await blog.useAddress();

    await waitForRecord(hosts, { primary: 'node1', standby: 'node2' }, COPY_MS);
    const rate = await measureCommits(hosts, ADDRESS);
    console.log(
      `sysbench: ${rate} commits a second under the cluster, ${rateByHand} by hand (${Math.round((100 * rate) / rateByHand)} %)`,
    );

    using judge = new Judge(servers.names, hosts.locateNetwork(CLIENT));
    judge.startClients();
    const expectLoad = await startLoad(hosts);

    const events = [
      [
        'switchover',
        'node2',
        () => hosts.execute('node1', 'crm resource switchover mariadb node2 </dev/null'),
      ],
      ['failover', 'node1', () => hosts.control('kill', 'node2')],
      ['divergence', 'node1', () => hosts.execute('node2', STRAY_WRITE)],
    ] as const;
    for (const [name, primary, cause] of events) {
      await waitForRecord(hosts, await judge.waitUntilWhole(COPY_MS));
      await expectLoad();

      const begin = Date.now();
      const healing = cause().then(() => judge.waitUntilWhole(COPY_MS));
      const healTime = await measureSeconds(() => blog.commentDuring(healing));
      console.log(`${name}: gap ${(judge.measureGap(begin) / 1000).toFixed(1)} s, whole after ${healTime}`);

      assert.equal((await healing).primary, primary);
      await judge.expectNoLoss(primary);
      await expectLoad();
      await blog.expectComment();
      await blog.expectAllComments();
    }

    await hosts.execute(CLIENT, 'systemctl stop load');
    await judge.expectEqualCopies();
  },
  [...NEEDED_FILES, '/usr/bin/sysbench', '/usr/bin/php', WORDPRESS],
);
