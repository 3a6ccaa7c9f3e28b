/** The steps on real folders, with an imitation of MariaDB's programs. `test/lab` has the real ones. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  globSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { createTestFolder } from '../../../test/support/hosts/test-folder.ts';
import { parseVariables } from '../mariadb-common/options.ts';
import { locateFolders } from './data.ts';
import type { Installation } from './installation.ts';
import { type GaleraStep, performGaleraJob } from './steps.ts';

const formatState = (uuid: string, isLast = 0): string => `uuid:    ${uuid}\nsafe_to_bootstrap: ${isLast}\n`;
const INSTALLED = { 'db/mysql/db.frm': '', 'db/mysql/wsrep_allowlist.frm': '', 'db/debian-10.11.flag': '' };
const MEMBER = {
  ...INSTALLED,
  'db/shop/orders.frm': '',
  'db/grastate.dat': formatState('old'),
  'db/gvwstate.dat': '',
};
const ADDRESSES = ['192.0.2.1', '192.0.2.2'];

interface Situation extends Partial<Installation> {
  readonly files?: Readonly<Record<string, string>>;
  /** The lines of the administrator. */
  readonly options?: string;
  readonly process?: 'galera' | 'plain';
}

function createHost(
  context,
  { files = MEMBER, options = '', process, variables: given, ...programs }: Situation = {},
) {
  const root = realpathSync(createTestFolder(context));
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  };
  const read = (path: string): string => readFileSync(join(root, path), 'utf8');
  mkdirSync(join(root, 'db'));
  const settings = { 'my.cnf': `!includedir /nowhere/\n!includedir ${root}/conf/\n`, 'conf/50.cnf': options };
  for (const [path, text] of Object.entries({ ...settings, ...files })) write(path, text);

  const calls: string[] = [];
  const variables = { datadir: join(root, 'db'), wsrep_allowlist: '', ...given };
  const installation: Installation = {
    ...locateFolders(variables),
    variables,
    mainFile: join(root, 'my.cnf'),
    loginFile: join(root, 'clustercheck'),
    printOptions: () =>
      globSync('conf/*', { cwd: root })
        .sort()
        .map(read)
        .join('\n')
        .replace(/^(?=\w)/gm, '--'),
    isInstalled: () => true,
    findServer: () => process,
    listStarters: () => [],
    stopServer: async () => void calls.push('stop'),
    createLogFolder: () => {},
    bootstrap: async () => {
      calls.push(`bootstrap from ${globSync('db/g*state.dat', { cwd: root }).length} states`);
      write('db/grastate.dat', formatState('new', 1));
    },
    countMembers: () => 3,
    changeRunningServer: (statements, users) => void calls.push('running', ...statements, `logins ${users}`),
    changeStoppedServer: async (statements, users) =>
      void calls.push('stopped', ...statements, `logins ${users}`),
    resolveName: name => ({ a: ['192.0.2.1'], 'a-fast': ['198.51.100.1'] })[name] ?? [],
    findSourceAddress: address => `${address}0`,
    ...programs,
  };
  const perform = (step: GaleraStep, addresses = ADDRESSES) =>
    performGaleraJob(
      { program: 'galera', step, values: { addresses: addresses.join() }, nodes: ['a', 'b'] },
      installation,
    );
  return { root, calls, read, perform, has: (path: string) => existsSync(join(root, path)) };
}

const FACTS: readonly (readonly [string, Situation, object])[] = [
  [
    'a stopped member',
    {},
    {
      isRunning: false,
      hasData: true,
      hasDatabase: true,
      hasOwnTables: true,
      state: { uuid: 'old', isLast: false },
      memberCount: undefined,
    },
  ],
  [
    'a running member',
    { process: 'galera' },
    { isRunning: true, state: { uuid: 'old', isLast: false }, memberCount: 3 },
  ],
  ['a server that runs without Galera', { process: 'plain' }, { isRunning: true, state: undefined }],
  [
    'the last member',
    { files: { ...MEMBER, 'db/grastate.dat': formatState('old', 1) } },
    { state: { uuid: 'old', isLast: true } },
  ],
  [
    'a state of zeros',
    { files: { ...MEMBER, 'db/grastate.dat': formatState('0000-00') } },
    { state: undefined },
  ],
  [
    'half a copy',
    { files: { 'db/ibdata1': '', 'db/grastate.dat': formatState('old') } },
    { hasData: true, hasDatabase: false, state: undefined },
  ],
  ['a new installation', { files: INSTALLED }, { hasData: true, hasOwnTables: false, hasAllowlist: true }],
  ['an empty disk', { files: { 'db/lost+found/a': '', 'db/debian-10.11.flag': '' } }, { hasData: false }],
  [
    'data only in a folder of InnoDB',
    { files: { 'inno/ibdata1': '' }, variables: { innodb_data_home_dir: '../inno' } },
    { hasData: true },
  ],
  [
    'tables of MyISAM and Aria',
    { files: { 'db/shop/a#P#p0.MYD': '', 'db/shop/b.MAD': '', 'db/mysql/db.MAD': '' } },
    { unreplicatedTables: ['shop.a', 'shop.b'] },
  ],
  [
    'a replicated table of MyISAM',
    { files: { 'db/shop/a.MYD': '', 'db/shop/b.MAD': '' }, options: 'wsrep-mode=REPLICATE_MYISAM' },
    { unreplicatedTables: ['shop.b'] },
  ],
  [
    'a host without mariadb-backup',
    { isInstalled: name => name !== 'mariadb-backup' },
    { missingPackage: 'mariadb-backup' },
  ],
  [
    'a chosen rsync',
    { options: 'wsrep_sst_method=rsync', isInstalled: name => name === 'rsync' },
    { missingPackage: undefined },
  ],
  [
    'options with a password',
    { options: 'wsrep_sst_auth=a:secret\nwsrep_on=OFF\nloose-wsrep-on' },
    { options: { wsrep_on: 'ON' } },
  ],
  [
    'a host with a second network',
    { options: 'wsrep_node_address=a-fast:4567' },
    { nodeAddresses: { a: ['192.0.2.1'], b: [] }, sourceAddresses: ['192.0.2.10', '198.51.100.10'] },
  ],
];

for (const [title, situation, expected] of FACTS)
  test(`the facts of ${title}`, async context => {
    const host = createHost(context, situation);
    const facts = await host.perform('inspect');
    assert.deepEqual(Object.fromEntries(Object.keys(expected).map(key => [key, facts?.[key]])), expected);
    assert.deepEqual(host.calls, []);
  });

test('the stop deletes the position only of a server that runs without Galera', async context => {
  for (const process of ['plain', 'galera', undefined] as const) {
    const host = createHost(context, { process });
    await host.perform('stop');
    assert.equal(host.has('db/grastate.dat'), process !== 'plain');
    assert.deepEqual(host.calls, ['stop']);
  }
});

test('the leader begins a new Galera, and then gets its accounts and its files', async context => {
  const host = createHost(context);
  await host.perform('lead');
  assert.deepEqual(host.calls.slice(0, 2), ['bootstrap from 0 states', 'stopped']);
  assert.ok(host.has('db/shop/orders.frm') && host.has('clustercheck') && host.has('conf/zz-pacemaker.cnf'));
});

test('a leader needs a database, and a position afterwards', async context => {
  await assert.rejects(createHost(context, { files: {} }).perform('lead'), /has no database/);
  await assert.rejects(
    createHost(context, { bootstrap: async () => {} }).perform('lead'),
    /has not recorded a position/,
  );
});

test('no step prepares the data of a running server', async context => {
  for (const step of ['lead', 'follow', 'replace'] as const) {
    const host = createHost(context, { process: 'galera' });
    await assert.rejects(host.perform(step), /has started MariaDB again/);
    assert.equal(host.read('db/grastate.dat'), formatState('old'));
  }
});

test('a follower keeps its data and its position', async context => {
  const host = createHost(context);
  await host.perform('follow');
  assert.equal(host.read('db/grastate.dat'), formatState('old'));
  assert.equal(host.calls[0], 'stopped');
});

test('a replacement moves each folder that a copy would empty, and a repetition moves nothing', async context => {
  const variables = {
    innodb_data_home_dir: '../inno',
    innodb_undo_directory: 'undo',
    aria_log_dir_path: './',
  };
  const host = createHost(context, {
    files: { ...MEMBER, 'inno/ibdata1': 'rows', 'db/undo/undo001': '' },
    variables,
  });
  await host.perform('replace');
  await host.perform('replace');

  assert.equal(host.read('inno.replaced-1/ibdata1'), 'rows');
  assert.ok(host.has('db.replaced-1/shop/orders.frm') && host.has('db.replaced-1/undo/undo001'));
  assert.deepEqual(globSync(['db/**/*', 'inno/*', '*-2'], { cwd: host.root }).sort(), [
    'db/debian-10.11.flag',
    'db/undo',
  ]);
  assert.equal((await host.perform('inspect'))?.hasData, false);
  assert.deepEqual(host.calls, []);
  assert.ok(host.has('clustercheck'));
});

test('an interrupted move is reported and completed, also if nothing is left to move', async context => {
  const host = createHost(context, {
    files: { 'inno.replacing/ibdata1': '' },
    variables: { innodb_data_home_dir: '../inno' },
  });
  assert.equal((await host.perform('inspect'))?.unfinishedFolder, join(host.root, 'inno.replacing'));
  await host.perform('replace');
  assert.ok(host.has('inno.replaced-1/ibdata1'));
});

test('a folder of InnoDB above the datadir is refused', context => {
  assert.throws(
    () => createHost(context, { variables: { innodb_data_home_dir: '..' } }),
    /each copy would empty/,
  );
});

test('a running server gets its rows without replication, and its table is never empty', async context => {
  const host = createHost(context, { process: 'galera', options: 'wsrep_allowlist=192.0.2.9' });
  await host.perform('admit');

  const list = "'192.0.2.1', '192.0.2.2', '192.0.2.9'";
  assert.match(host.calls.join('\n'), /^running\nSET SESSION wsrep_on = OFF, sql_log_bin = OFF/);
  assert.deepEqual(
    host.calls.filter(call => /^(?:INSERT|DELETE|SET GLOBAL|logins)/.test(call)),
    [
      `INSERT IGNORE INTO mysql.wsrep_allowlist VALUES (${list.replaceAll(', ', '), (')})`,
      `DELETE FROM mysql.wsrep_allowlist WHERE ip NOT IN (${list})`,
      "SET GLOBAL wsrep_sst_auth = 'mysql:'",
      'logins hacluster,mysql',
    ],
  );
  assert.ok(!host.has('clustercheck'));
});

test('an old MariaDB gets only the accounts, and a wrong address reaches no statement', async context => {
  const old = createHost(context, { files: { 'db/mysql/db.frm': '' } });
  await old.perform('admit');
  assert.match(old.calls.join(), /CREATE USER IF NOT EXISTS hacluster/);
  assert.doesNotMatch(old.calls.join(), /allowlist/);

  await assert.rejects(
    createHost(context, { options: "wsrep_allowlist=a'b" }).perform('admit'),
    /is no IP address/,
  );
});

const readOwnOptions = (host): readonly string[] => host.read('conf/zz-pacemaker.cnf').match(/^\w.*/gm);

test('the options follow the nodes, and keep the choices of the administrator', async context => {
  const stock = createHost(context);
  await stock.perform('configure');
  await stock.perform('configure', ['192.0.2.1', '192.0.2.3']);
  assert.deepEqual(readOwnOptions(stock), [
    'loose_wsrep_allowlist=192.0.2.1,192.0.2.3',
    'wsrep_sst_method=mariabackup',
    'wsrep_sst_auth=mysql:',
  ]);

  const options =
    'wsrep_sst_method=rsync\nwsrep_allowlist=::9\nwsrep_provider_options=gmcast.listen_addr=tcp://[::]:4567';
  const tuned = createHost(context, { options });
  await tuned.perform('configure', ['192.0.2.1']);
  assert.deepEqual(readOwnOptions(tuned), ['loose_wsrep_allowlist=192.0.2.1,::9,::ffff:192.0.2.1']);

  const withLogin = createHost(context, { options: 'wsrep_sst_auth=copier:secret' });
  await withLogin.perform('follow');
  assert.doesNotMatch(`${readOwnOptions(withLogin)} ${withLogin.calls}`, /sst_auth|mysql@/);
});

test('the options are refused if they would not count, or if their program is missing', async context => {
  const overridden = createHost(context, { files: { 'conf/zzz.cnf': 'wsrep_allowlist=192.0.2.9' } });
  await assert.rejects(overridden.perform('configure'), /does not use wsrep_allowlist/);
  await assert.rejects(
    createHost(context, { files: { 'my.cnf': '' } }).perform('inspect'),
    /includes no folder/,
  );
  await assert.rejects(
    createHost(context, { isInstalled: () => false }).perform('configure'),
    /package mariadb-backup/,
  );
});

test('only the agent gets the new login, and only without check_user', async context => {
  const host = createHost(context, { files: { clustercheck: 'MYSQL_USERNAME=root MYSQL_PASSWORD=secret' } });
  const path = join(host.root, 'clustercheck');
  chmodSync(path, 0o640);
  await host.perform('configure');
  const first = host.read('clustercheck');
  await host.perform('configure');
  assert.equal(host.read('clustercheck'), first);
  assert.equal(statSync(path).mode & 0o777, 0o640);

  const readLogin = (env: Record<string, string>): string =>
    spawnSync('/bin/sh', ['-c', '. "$0"; echo "$MYSQL_USERNAME:$MYSQL_PASSWORD" $MYSQL', path], {
      env,
      encoding: 'utf8',
    }).stdout;
  const agent = { OCF_RESOURCE_INSTANCE: 'db', OCF_RESKEY_socket: '/s', MYSQL: 'mysql' };
  assert.match(
    readLogin(agent),
    /^hacluster: setpriv --reuid=hacluster .* mysql --no-defaults --socket=\/s\n/,
  );
  assert.equal(readLogin({ ...agent, OCF_RESKEY_check_user: 'watch' }), 'root:secret mysql\n');
  assert.equal(readLogin({}), 'root:secret\n');
});

test('the help of the server has the defaults of its build', () => {
  const help = `  --datadir=name  Path\n${'-'.repeat(20)} ${'-'.repeat(12)}\ndatadir   /var/lib/mariadb/\ninnodb-data-home-dir   (No default value)\nwsrep-allowlist   \n\nTo see`;
  assert.deepEqual(parseVariables(help), {
    datadir: '/var/lib/mariadb/',
    innodb_data_home_dir: '',
    wsrep_allowlist: '',
  });
});
