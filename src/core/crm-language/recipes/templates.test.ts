import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { createRequiredValues, createSafeValues } from '../../../../test/support/data/recipe-values.ts';
import { createBench } from '../../../../test/support/data/shell-fixture.ts';
import { failWith } from '../../base/failure.ts';
import { listInherent } from './conditions.ts';
import { createForm, fillForm } from './form.ts';
import { fillTemplate, TEMPLATES } from './templates.ts';

for (const [name, template] of Object.entries(TEMPLATES))
  test(`${name} creates a valid configuration, with and without its optional parameters`, async context => {
    for (const values of [createSafeValues(template), createRequiredValues(template)]) {
      const { crm, file, takeErrors } = createBench(context);
      await crm('configure', 'property', 'stonith-enabled=false');
      await crm('configure', 'primitive', 'site', 'Dummy');

      const words = Object.entries(values).map(([key, value]) => `${key}=${value}`);
      assert.ok(await crm('script', 'run', name, ...words), takeErrors());
      assert.match(readFileSync(file, 'utf8'), new RegExp(`id="${name}"`));
      assert.doesNotMatch(readFileSync(file, 'utf8'), /[{}]/);
    }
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
  const { text } = fillTemplate('nfsserver', TEMPLATES.nfsserver, {
    directory: '/srv',
    ip: '1.2.3.4',
    clientspec: '*',
  });
  assert.match(text, /:exportfs params .*\\\n +rmtab_backup=none /);
});

test('a recipe has constraints and parameters for its storage only if they are given', () => {
  const fill = values =>
    fillTemplate('nfsserver', TEMPLATES.nfsserver, {
      id: 'nfs',
      directory: '/srv/{a}',
      clientspec: '192.0.2.0/24',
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

const fillWithoutAddress = values => fillApplication({ ip: '', ...values });
const listHeads = (text: string): readonly string[] => text.match(/^(?:primitive \S+|[a-z].*)/gm);

test('an application without an address has no watch of a cable', () => {
  assert.deepEqual(listHeads(fillWithoutAddress({}).text), ['primitive shop-unit', 'group shop shop-unit']);

  const { text } = fillWithoutAddress({ device: '/dev/drbd0', directory: '/srv', fstype: 'xfs' });
  assert.equal(listHeads(text).at(-1), 'group shop shop-files shop-unit');
  assert.match(fillWithoutAddress({ nic: 'eth0' }).message, /needs values for: ip /);
});

test('copies are a clone of the unit, which heals itself and leaves its files behind', () => {
  const { text, notes } = fillWithoutAddress({ copies: '2', 'check-url': 'http://localhost/' });
  assert.deepEqual(listHeads(text), ['primitive shop-unit', 'clone shop shop-unit meta clone-max=2']);
  assert.match(text, /systemd:shop meta verify-stop=true self-heal=true check-url=\S+ storage=external /);
  assert.deepEqual(notes, []);
  assert.match(fillWithoutAddress({ copies: '2', 'self-heal': 'false' }).text, /self-heal=false/);
});

test('copies exclude an address and a disk', () => {
  const disk = { device: '/dev/drbd0', directory: '/srv', fstype: 'xfs' };
  assert.match(fillApplication({ copies: '2' }).message, /cannot use copies together with ip, because/);
  assert.match(fillWithoutAddress({ copies: '2', ...disk }).message, /copies together with device, because/);
  assert.match(fillWithoutAddress({ copies: '0' }).message, /cannot use "0" for copies/);
});

test('each recipe with a unit passes its variables to that unit, and no other takes one', () => {
  for (const [name, template] of Object.entries(TEMPLATES)) {
    const values = createSafeValues(template);
    const { text, message } = fillTemplate(name, template, { ...values, 'env-A': ' b ', 'env-C': '' });
    if (fillTemplate(name, template, values).text.includes(' systemd:'))
      assert.match(text ?? message, / systemd:\S+ params env-A=" b " env-C="" /, name);
    else assert.match(message, /has no parameter env-A/, name);
  }
});

test('the refusal of a variable lacks its value', () => {
  for (const values of [
    { 'env-DB-KEY': 'swordfish' },
    { 'env-': 'swordfish' },
    { 'env-KEY': 'swordfish\n' },
  ]) {
    const { message } = fillApplication(values);
    assert.match(message, /^application cannot use .*env-/);
    assert.doesNotMatch(message, /swordfish/);
  }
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
  const run = (...words) => crm('script', 'run', 'application', ...words);
  assert.ok(await run('id=a', 'unit=a', 'ip=192.0.2.1', 'self-heal=false'));
  assert.doesNotMatch(takeErrors(), /stays stopped/);
  assert.ok(await run('id=b', 'unit=b', 'ip=192.0.2.2'));
  const [, command] = /^INFO: .* b stays stopped until .*"crm cluster health" names\..*: crm (.*)$/m.exec(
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
  const condition = /Mount the disk by hand only while/;
  const values = { id: 'files', device: '/dev/disk/by-id/wwn-1', directory: '/srv', fstype: 'xfs' };
  const words = Object.entries(values).map(pair => pair.join('='));
  await crm('configure', 'property', 'stonith-enabled=false');

  assert.ok(await crm('script', 'show', 'filesystem'));
  assert.match(takeOutput().split('\nConditions:\n')[1], condition);

  assert.ok(await crm('script', 'verify', 'filesystem', ...words));
  assert.match(takeErrors(), condition);
  assert.doesNotMatch(takeOutput(), condition);

  assert.ok(await crm('script', 'run', 'filesystem', ...words));
  assert.match(takeErrors(), condition);

  const form = createForm(['filesystem'], values);
  assert.match(form.text, condition);
  assert.deepEqual(fillForm(form.text).conditions, listInherent(TEMPLATES.filesystem.conditions));
});

test('the shell refuses self-heal with a disk, in a plan and in a change, unless it is forced', async context => {
  const { crm, createShell, file, takeErrors } = createBench(context);
  const disk = ['device=/dev/drbd0', 'directory=/srv', 'fstype=xfs'];
  await crm('configure', 'property', 'stonith-enabled=false');
  assert.ok(await crm('script', 'run', 'application', 'id=shop', 'unit=shop', 'ip=192.0.2.1', ...disk));
  const before = readFileSync(file, 'utf8');
  takeErrors();

  const words = ['resource', 'meta', 'shop-unit', 'set', 'self-heal', 'true'];
  for (const command of [[...words, '--plan'], words]) {
    assert.equal(await crm(...command), false);
    assert.match(takeErrors(), /^ERROR: shop-unit: with self-heal=true.*\nERROR: nothing was changed.*\n$/);
    assert.equal(readFileSync(file, 'utf8'), before);
  }

  const shell = createShell();
  shell.session.options.force = true;
  assert.ok(await shell.executeWords(words));
  assert.match(takeErrors(), /^WARNING: shop-unit: with self-heal=true/);
  assert.notEqual(readFileSync(file, 'utf8'), before);
});

test('a value that is given twice is refused, on the command line and in a form', async context => {
  const { crm, takeErrors } = createBench(context);
  const twice = ['ip=192.0.2.9', 'ip=192.0.2.10'];

  assert.equal(await crm('script', 'run', 'nginx', ...twice), false);
  assert.match(takeErrors(), /nginx has got ip twice.*the recipe virtual-ip/);
  assert.equal(await crm('configure', 'template', 'new', 'nginx', ...twice), false);
  assert.match(takeErrors(), /nginx has got ip twice/);
  assert.match(fillForm(`[nginx]\n${twice.join('\n')}`).message, /^line 3: nginx has got ip twice/);
});

test('an NFS server needs its clients, and on storage a folder for its locks', () => {
  const fill = values =>
    fillTemplate('nfsserver', TEMPLATES.nfsserver, { directory: '/srv/a', ip: '192.0.2.9', ...values });

  assert.match(fill({}).message, /needs values for: clientspec /);
  assert.match(fill({ clientspec: '*', storage: 'files' }).message, /needs values for: state /);
  assert.match(fill({ clientspec: '*', options: 'rw,async' }).message, /cannot use the option async/);
  assert.match(fill({ clientspec: '*', state: '/srv/state' }).text, / nfs_server_scope=nfs-192-0-2-9 /);
});
