import assert from 'node:assert/strict';
import { basename } from 'node:path';
import { test } from 'node:test';
import { FakeDatabase, startStandby } from '../../test/support/hosts/fake-postgresql.ts';
import { formatUnitReply } from '../../test/support/hosts/unit-replies.ts';
import { getUnitPath } from '../system/systemd/unit-properties.ts';
import { findPostmaster } from './server.ts';
import { disableOwnUnits, findVariables, listStarters } from './units.ts';

const { PATH } = process.env;

/** As `systemctl show` prints it. */
function formatOutline(name: string, text: string): string {
  const read = (key: string) => new RegExp(`^${key}=(.*)`, 'm').exec(text)?.[1];
  const command = read('ExecStartEx')?.replaceAll('\\n', '\n');
  const start = command === undefined ? '' : `ExecStart={ argv[]=${command} ; }\n`;
  return `MainPID=${read('MainPID') ?? 0}\n${start}Names=${name}.service\nWants=${read('Wants') ?? ''}\n`;
}

/** Each unit has the lines for `formatUnitReply`, in which `@@` is the folder of the test. */
function installUnits(context, db: FakeDatabase, units: Record<string, string>): void {
  for (const [name, text] of Object.entries(units)) {
    const lines = `Id=${name}.service\nUnitFileState=enabled\nMainPID=0\n${text.replaceAll('@@', db.folder)}`;
    db.write(basename(getUnitPath(`${name}.service`)), formatUnitReply(lines));
  }
  db.write(
    'listed',
    Object.keys(units)
      .map(name => `${name}.service\n`)
      .join(''),
  );
  const outlines = Object.entries(units).map(([name, text]) => formatOutline(name, text));
  db.write('outlines', outlines.join('\n'));
  db.setProgram('busctl', 'basename "$4" >>read-units; cat "$(basename "$4")"');
  db.write('sysconfig', `# KEY=old\nFOLDER="${db.folder}/data/"\nKEY = 'a b'\r\n`);
  db.write('script', `#!/bin/sh\nsu postgres -c 'pg_ctl -D ${db.folder}/data start'`);
  db.setProgram(
    'systemctl',
    'case $1 in list*) cat listed ;; show) cat outlines ;; *) echo "$*" >>events ;; esac',
  );
  process.env.PATH = `${db.locate('bin')}:${PATH}`;
  context.after(() => Object.assign(process.env, { PATH }));
}

const SYSCONFIG = 'EnvironmentFiles=-@@/sysconfig';

for (const [title, name, text, expected] of [
  ['of RHEL', 'postgresql-15', 'Environment=PGDATA=@@/data', 'disabled'],
  ['of SUSE', 'postgresql', SYSCONFIG, 'disabled'],
  ['of another database', 'postgresql', 'Environment=PGDATA=@@/data2', 'ignored'],
  ['that runs another process', 'postgresql', `${SYSCONFIG}\nMainPID=1`, 'reported'],
  ['with the data in its command', 'db', 'ExecStartEx=/opt/bin/postgres -D@@/data', 'reported'],
  ['whose script alone names the data', 'local', 'ExecStartEx=@@/script', 'ignored'],
  ['of a backup', 'postgresql-backup', 'ExecStartEx=/bin/su postgres -c backup @@/data', 'ignored'],
  ['of an exporter', 'exporter', `ExecStartEx=/bin/postgres_exporter\n${SYSCONFIG}`, 'ignored'],
])
  test(`a unit ${title} is ${expected}`, context => {
    const db = new FakeDatabase(context);
    installUnits(context, db, { [name]: text });
    const starters = listStarters(db.context.instance);
    disableOwnUnits(db.context.instance, starters);
    assert.equal(starters.length, expected === 'ignored' ? 0 : 1);
    assert.deepEqual(db.events, expected === 'disabled' ? [`disable --now ${name}.service`] : []);
  });

test('the unit whose main process is the server is disabled, and is still known later', async context => {
  const db = await startStandby(context);
  const { instance } = db.context;
  installUnits(context, db, {
    db: `MainPID=${findPostmaster(instance)?.pid}`,
    ssh: 'MainPID=1',
    shop: 'Wants=a db.service',
  });
  disableOwnUnits(instance, listStarters(instance));
  assert.equal(db.events.at(-1), 'disable --now db.service');
  installUnits(context, db, { db: '', shop: 'Wants=a db.service' });
  assert.deepEqual(listStarters(instance), [
    { name: 'db.service', isOwn: false, isEnabled: true, dependents: ['shop.service'] },
  ]);
});

test('only the possible starters, and the units that pull them in, are read whole', context => {
  const db = new FakeDatabase(context);
  installUnits(context, db, {
    db: 'ExecStartEx=/opt/bin/postgres -D@@/data',
    shop: 'Wants=db.service',
    ssh: 'MainPID=1\nExecStartEx=/usr/sbin/sshd\nWants=cron.service',
    cron: '',
  });
  listStarters(db.context.instance);
  assert.match(db.read('read-units'), /^db_2eservice\nshop_2eservice$/m);
  assert.doesNotMatch(db.read('read-units'), /^(?:ssh|cron)_/m);
});

test('an empty line in a command does not hide its unit', context => {
  const db = new FakeDatabase(context);
  installUnits(context, db, { db: 'ExecStartEx=/opt/bin/postgres -D@@/data \\n\\n -p 5432' });
  assert.equal(listStarters(db.context.instance)[0]?.name, 'db.service');
});

test('a stopped server has the variables of its unit, and a unit that stays enabled is an error', context => {
  const db = new FakeDatabase(context);
  const { instance } = db.context;
  installUnits(context, db, { postgresql: `Environment=KEY=1 "TEXT=say x=y"\n${SYSCONFIG}` });
  const starters = listStarters(instance);
  assert.deepEqual(findVariables(instance, starters), {
    KEY: 'a b',
    TEXT: 'say x=y',
    FOLDER: `${db.folder}/data/`,
  });
  db.setProgram('systemctl', 'echo read-only >&2; exit 1');
  assert.throws(() => disableOwnUnits(instance, starters), /cannot disable postgresql.service: read-only/);
});

test('the variables that a server has from the cluster are not taken for its own', async context => {
  process.env.OCF_RESOURCE_TYPE = 'PostgreSQL';
  context.after(() => delete process.env.OCF_RESOURCE_TYPE);
  const db = await startStandby(context);
  assert.equal(findVariables(db.context.instance, []).PATH, undefined);
});

test('units that systemd lists but does not describe are an error', context => {
  const db = new FakeDatabase(context);
  installUnits(context, db, { postgresql: SYSCONFIG });
  db.setProgram('busctl', 'echo no bus >&2; exit 1');
  assert.throws(() => listStarters(db.context.instance), /cannot read the units of systemd: no bus/);
});
