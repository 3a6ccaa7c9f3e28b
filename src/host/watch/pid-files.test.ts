import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ServiceHost, service } from '../../../test/support/hosts/service-host.ts';
import { createTestFolder } from '../../../test/support/hosts/test-folder.ts';
import { findByCommandLine, listPidFiles, readPidFiles } from './pid-files.ts';

for (const [type, parameters, expected] of [
  ['redis', { rundir: '/run/cache' }, ['/run/cache/redis-server.pid']],
  ['mysql', { pid: '/run/db' }, ['/run/db']],
  ['galera', {}, ['/var/run/mysqld/mysqld.pid', '/var/run/mysql/mysqld.pid']],
  ['MariaDB', { datadir: '/var/lib/mysql' }, ['/run/mysqld/mysqld.pid', '/run/mariadb/mariadb.pid']],
  ['MariaDB', { config: '/etc/second.cnf' }, []],
  ['pgsqlms', { pgdata: '/data' }, ['/data/postmaster.pid']],
  ['anything', {}, ['/var/run/anything_db.pid']],
  [
    'anything',
    { pidfile: '/run/a', lock: '/run/b.pid', pid: 'relative', config: '/etc/rapid.conf' },
    ['/run/a', '/run/b.pid'],
  ],
])
  test(`the pid files of the agent ${type}`, () =>
    assert.deepEqual(listPidFiles(service('db', parameters, type)), expected));

test('a pid file counts only if its first word is the id of a process other than init', async context => {
  const folder = createTestFolder(context);
  const path = join(folder, 'file');
  const read = async pid => (await readPidFiles(service('db', { pid }))).map(entry => entry.pid);
  assert.deepEqual(await read(path), []);
  assert.deepEqual(await read(folder), []);
  for (const text of ['', '1\n', `-${process.pid}`, `${process.pid}x`, '5000000']) {
    writeFileSync(path, text);
    assert.deepEqual(await read(path), [], text);
  }
  writeFileSync(path, ` ${process.pid}\n/data\n`);
  assert.deepEqual(await read(path), [process.pid]);
});

test('a path of the resource in its command line finds only a daemon without a mark that is not blocked', async context => {
  const host = new ServiceHost(context);
  await host.run(`mkfifo idle; sh -c 'echo $$ >web; read line <idle' web --config=/etc/web.conf &`);
  const [entry] = await host.find('web');
  const daemon = { ...entry, parent: 1, stateLetter: 'S' };
  const all = [daemon, { ...daemon, parent: 2 }, { ...daemon, mark: 1n }, { ...daemon, stateLetter: 'D' }];
  assert.deepEqual(await findByCommandLine(all, service('web', { config: '/etc/web.conf' })), [daemon]);
  assert.deepEqual(await findByCommandLine(all, service('web', { config: '/etc/web', name: 'web' })), []);
});
