import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { createExampleValues } from '../../../../test/support/data/recipe-values.ts';
import { createBench } from '../../../../test/support/data/shell-fixture.ts';
import { failWith } from '../../base/failure.ts';
import { createForm, fillForm } from './form.ts';
import { fillTemplate, TEMPLATES } from './templates.ts';

test('every script creates a valid configuration, with and without its optional parameters', async context => {
  const { crm, createShell, file, takeErrors } = createBench(context);
  const texts = Object.entries(TEMPLATES).flatMap(([name, template]) =>
    [true, false].map(isComplete => {
      const values = Object.entries(createExampleValues(template)).filter(
        ([key]) => isComplete || !template.parameters[key].isOptional,
      );
      const filled = fillTemplate(name, template, {
        id: `${name}-${isComplete}`,
        ...Object.fromEntries(values),
      });
      assert.ok(filled.ok, name);
      return filled.text;
    }),
  );
  const shell = createShell(`property stonith-enabled=false\nprimitive site Dummy\n${texts.join('')}`);
  shell.session.isSingleCommand = true;
  assert.ok(await shell.executeWords(['configure', 'load', 'update', '-']), takeErrors());
  assert.ok(await crm('script', 'run', 'virtual-ip', 'ip=1.2.3.4'), takeErrors());
  const cib = readFileSync(file, 'utf8');
  assert.match(cib, /id="drbd-true-clone"/);
  assert.match(cib, /name="ip" value="1.2.3.4"/);
  assert.doesNotMatch(cib, /[{}]/);
});

test('missing and unknown parameters are named', () => {
  const template = TEMPLATES['virtual-ip'];
  assert.ok(template);
  assert.deepEqual(
    fillTemplate('virtual-ip', template, {}),
    failWith('virtual-ip needs values for: ip (IP address, such as 192.0.2.9 or 192.0.2.9/24)'),
  );
  const unknown = fillTemplate('virtual-ip', template, { ip: '1.2.3.4', foo: '1' });
  assert.ok(!unknown.ok && unknown.message.includes('foo'));
});

test('the export of the recipe nfsserver writes no file into the folder of the clients', () => {
  const { text } = fillTemplate('nfsserver', TEMPLATES.nfsserver, { directory: '/srv', ip: '1.2.3.4' });
  assert.match(text, /:exportfs params .*\\\n +rmtab_backup=none /);
});

test('a recipe has constraints and parameters for its storage only if they are given', () => {
  const fill = values =>
    fillTemplate('nfsserver', TEMPLATES.nfsserver, {
      id: 'nfs',
      directory: '/srv/{a}',
      ip: '1.2.3.4',
      ...values,
    }).text;
  assert.match(fill({}), /directory="\/srv\/\{a\}".*\ngroup nfs nfs-daemon nfs-export nfs-ip\n$/s);
  assert.doesNotMatch(fill({}), /nfs_|options/);
  const text = fill({ storage: 'files', state: '/srv/state', scope: 'shop', options: 'rw' });
  assert.match(text, /nfs_shared_infodir=\/srv\/state nfs_server_scope=shop .* options=rw /s);
  assert.match(text, /\ncolocation \S+ inf: nfs files\norder \S+ Mandatory: files nfs\n$/);
});

const fillApplication = values =>
  fillTemplate('application', TEMPLATES.application, { id: 'shop', unit: 'shop', ip: '1.2.3.4', ...values });

test('an application mounts its file system first, and sets self-heal on nothing that may hold data', () => {
  assert.match(fillApplication({}).text, /^group shop shop-ip shop-unit$/m);
  const { text } = fillApplication({ device: '/dev/sdb', directory: '/srv', fstype: 'xfs' });
  assert.match(text, /^group shop shop-files shop-ip shop-unit$/m);
  assert.deepEqual(text.match(/(?<=^\w+ )\S+(?=.*self-heal)/gm), ['shop-ip', 'shop-carrier-watch']);
});

test('an application refuses a part of a file system, and a path as its unit', () => {
  assert.match(fillApplication({ directory: '/srv' }).message, /needs values for: device .*, fstype /);
  assert.match(fillApplication({ unit: '/etc/shop.service' }).message, /cannot use "\S+" for unit/);
});

test('the declarations of an application are meta attributes of its unit only', () => {
  const { text, notes } = fillApplication({
    'self-heal': 'yes',
    'check-url': 'http://localhost:8080/up?full=1',
    'check-restart': '2min',
    'same-files': '/etc/shop,/opt/shop',
  });
  assert.match(
    text,
    /^primitive shop-unit systemd:shop meta verify-stop=true self-heal=true check-url="http:\/\/localhost:8080\/up\?full=1" check-restart=2min same-files="\/etc\/shop \/opt\/shop" \\$/m,
  );
  assert.match(text, /^group shop shop-ip shop-unit$/m);
  assert.deepEqual(notes, []);
  assert.match(fillApplication({ 'check-restart': '2min' }).message, /needs values for: check-url /);
});

test('an application without self-heal gets one line with a command that declares it', async context => {
  const { crm, file, takeErrors } = createBench(context);
  await crm('configure', 'property', 'stonith-enabled=false');
  const run = (...words) => crm('script', 'run', 'application', 'unit=shop', ...words);
  assert.ok(await run('id=a', 'ip=192.0.2.1', 'self-heal=false'));
  assert.doesNotMatch(takeErrors(), /stays stopped/);
  assert.ok(await run('id=b', 'ip=192.0.2.2'));
  const [, command] = /^INFO: .* b stays stopped until "crm resource retry b"\..*: crm (.*)$/m.exec(
    takeErrors(),
  );
  assert.ok(await crm(...command.split(' ')), takeErrors());
  assert.match(
    readFileSync(file, 'utf8'),
    /id="b-unit-meta_attributes-self-heal" name="self-heal" value="true"/,
  );
});

test('a wrong value changes nothing, and each one is named', async context => {
  const { crm, file, takeErrors } = createBench(context);
  const before = readFileSync(file, 'utf8');
  assert.equal(await crm('script', 'run', 'nginx', 'ip=shop.example', 'configfile=nginx.conf'), false);
  assert.match(takeErrors(), /"nginx.conf" for configfile: expected a path .*\n.*"shop.example" for ip: /);
  assert.equal(readFileSync(file, 'utf8'), before);
});

test('a form keeps the parameters with a hyphen', () => {
  const form = createForm(['application'], { id: 'shop', unit: 'shop', ip: '1.2.3.4', 'self-heal': 'true' });
  assert.match(fillForm(form.text).text, /systemd:shop meta verify-stop=true self-heal=true /);
});

test('the help, the output and the form of a recipe have its conditions', async context => {
  const { crm, takeOutput, takeErrors } = createBench(context);
  const condition = /first run "redis-cli config set appendonly yes"/;
  await crm('configure', 'property', 'stonith-enabled=false');

  assert.ok(await crm('script', 'show', 'redis'));
  assert.match(takeOutput().split('\nConditions:\n')[1], condition);

  assert.ok(await crm('script', 'verify', 'redis', 'ip=192.0.2.9'));
  assert.match(takeErrors(), condition);
  assert.doesNotMatch(takeOutput(), condition);

  assert.ok(await crm('script', 'run', 'redis', 'ip=192.0.2.9'));
  assert.match(takeErrors(), condition);

  const form = createForm(['redis'], { id: 'cache', ip: '192.0.2.9' });
  assert.match(form.text, condition);
  assert.deepEqual(fillForm(form.text).conditions, TEMPLATES.redis.conditions);
});

test('the shell warns once of self-heal with a disk, in a plan and in a change, and goes on', async context => {
  const { crm, takeErrors } = createBench(context);
  const disk = ['device=/dev/sdb', 'directory=/srv', 'fstype=xfs'];
  const countWarnings = () => takeErrors().match(/^WARNING: shop-unit: with self-heal=true/gm)?.length ?? 0;
  await crm('configure', 'property', 'stonith-enabled=false');
  assert.ok(await crm('script', 'run', 'application', 'id=shop', 'unit=shop', 'ip=192.0.2.1', ...disk));
  assert.equal(countWarnings(), 0);

  const words = ['resource', 'meta', 'shop-unit', 'set', 'self-heal', 'true'];
  assert.ok(await crm(...words, '--plan'));
  assert.equal(countWarnings(), 1);
  assert.ok(await crm(...words));
  assert.equal(countWarnings(), 1);
});
