/** Addresses and mounts of the real kernel. The file runs itself again in namespaces of its own. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { NEEDS_EXIT_STATUS, ServiceHost, service, until } from '../../../test/support/hosts/service-host.ts';
import { listNamedThings, readNetwork, selectNamed } from './host-objects.ts';

const UNSHARE = ['--user', '--map-root-user', '--net', '--mount'];
const ADD_LINK = 'ip link add front type veth peer name port';
const IFUP = 'ip address add 10.9.9.1/24 dev front; ip link set front up';
const ADD = 'ip address add 10.9.9.9/24 dev front';
const DELETE = 'ip address del 10.9.9.9/24 dev front';
const ADDRESS = 'address 10.9.9.9 on front';
const address = service('web', { ip: '10.9.9.9' }, 'IPaddr2');
const isInside = process.argv.includes('--in-namespaces');

function testInside(title, body, options = {}) {
  if (!isInside) return;
  test(title, options, async context => {
    const host = new ServiceHost(context);
    await host.run(`ip link del front; ${ADD_LINK}; ip link set port up; ${IFUP}`);
    await body(host);
  });
}

async function expectNoHint(host, script) {
  await host.run(script);
  await wait(600);
  assert.deepEqual(host.hints, [], script);
}

async function expectHint(host, script, reason) {
  await host.run(script);
  await until(() => host.hints.length > 0);
  assert.deepEqual(host.hints.splice(0), [reason]);
}

testInside(
  'a probe reports an address that its agent has missed, unless its link is lo or down',
  async host => {
    await host.act('monitor', address, 'ip link set lo up; ip address add 10.9.9.9/32 dev lo', 7);
    assert.equal(host.lastEvent.unitTrait, undefined);
    await until(() => readNetwork().links.get('front'));
    await host.act('monitor', address, `ip address del 10.9.9.9/32 dev lo; ${ADD}`, 7);
    assert.equal(host.lastEvent.unitTrait, 'run-by-hand');
    await host.act('monitor', address, 'ip link set front down', 7);
    assert.equal(host.lastEvent.unitTrait, undefined);
  },
);

testInside('an address that the repeated stop leaves is deleted, and no other', async host => {
  await host.run('ip address add 10.9.9.9/32 dev port');
  await host.act('start', address, ADD);
  assert.deepEqual(await host.act('stop', address, 'ip link set front down'), [ADDRESS]);
  assert.deepEqual(await host.act('stop', { ...address, repeatsStop: true }), []);
  const left = readNetwork().addresses.flatMap(({ key }) => (key.includes('10.9.9.') ? key : []));
  assert.deepEqual(left.sort(), ['address 10.9.9.1 on front', 'address 10.9.9.9 on port']);
});

testInside('the same address with another prefix stays, whichever was first', async host => {
  const [addOther, deleteOther] = ['add', 'del'].map(verb => `ip address ${verb} 10.9.9.9/32 dev front`);
  await host.run(addOther);
  await host.act('start', address, ADD);
  assert.deepEqual(await host.act('stop', address, DELETE), []);

  await host.run(deleteOther);
  await host.act('start', address, ADD);
  await host.run(addOther);
  assert.deepEqual(await host.act('stop', address, DELETE), []);

  const adopted = service('adopted', { ip: '10.9.9.9', nic: 'front', cidr_netmask: '24' }, 'IPaddr2');
  assert.deepEqual(await host.act('stop', adopted), []);
});

testInside(
  'the address that lvs_support puts back on lo stays, also without a record of the start',
  async host => {
    const director = service('web', { ip: '10.9.9.9', lvs_support: 'true' }, 'IPaddr2');
    const [toLink, toLoopback] = [
      `ip address del 10.9.9.9/32 dev lo; ${ADD}`,
      `${DELETE}; ip address add 10.9.9.9/32 dev lo`,
    ];
    await host.run(ADD);
    assert.deepEqual(await host.act('stop', director, toLoopback), []);
    assert.deepEqual(await host.act('start', director, toLink), [ADDRESS]);
    assert.deepEqual(await host.act('stop', director, toLoopback), []);
    await host.run('ip address del 10.9.9.9/32 dev lo');
  },
);

testInside('an address of the host is no part of a resource in another namespace', async host => {
  const elsewhere = service('web', { ip: '10.9.9.9', network_namespace: 'blue' }, 'IPaddr2');
  await host.run(ADD);
  await host.act('start', elsewhere);
  assert.deepEqual(await host.act('stop', elsewhere), []);
});

testInside('a lost address is a hint only on a link that is up and configured', async host => {
  await host.run(ADD);
  host.watches.watch(address);
  await expectNoHint(host, 'ip link set front down');
  await expectNoHint(host, DELETE);
  await expectNoHint(host, 'ip address flush dev front; ip link set front up');
  await expectHint(host, IFUP, 'the address 10.9.9.9 is gone');
});

testInside('each monitor adds the present addresses to the watch, and forgets no loss', async host => {
  host.watches.watch(address);
  await expectNoHint(host, ADD);
  host.watches.watch(address);
  await host.run(DELETE);
  await wait(200);
  host.watches.watch(address);
  await expectHint(host, ':', 'the address 10.9.9.9 is gone');
});

testInside('after a complete stop, an address that somebody else adds is no part', async host => {
  const custom = service('web', { vip: '10.9.9.9' });
  await host.act('start', custom, ADD);
  assert.deepEqual(await host.act('stop', custom, DELETE), []);
  await host.run(ADD);
  assert.deepEqual(await host.act('stop', custom), []);
});

testInside(
  'a crash during the loss of a link is a hint when the link is back',
  async host => {
    const server = service('web', { nic: 'front' });
    await host.act(
      'start',
      server,
      'sleep 100 & echo $! >web; until grep -q sleep /proc/$!/comm; do :; done',
    );
    const [main] = await host.find('web');
    host.watches.watch(server);
    await expectNoHint(
      host,
      'ip link set port down; while ip link show front | grep -q "state UP"; do sleep 0.05; done',
    );
    await expectNoHint(host, `kill -9 ${main.pid}`);
    await expectHint(host, 'ip link set port up', `the process ${main.pid} (sleep) has ended`);
  },
  NEEDS_EXIT_STATUS,
);

testInside('a mount is a part, and its loss is a hint', async host => {
  const directory = `${host.folder}/my data`;
  const files = service('web', { target: `${directory}/` });
  await host.act('start', files, 'mkdir "my data"; mount -t tmpfs none "my data"');
  assert.deepEqual(await host.act('stop', files), [`mount ${directory}`]);
  assert.deepEqual(await host.act('stop', service('old', { directory }, 'Filesystem')), [
    `mount ${directory}`,
  ]);
  host.watches.watch(files);
  await expectHint(host, 'umount "my data"', `${directory} is unmounted`);
  assert.deepEqual(await host.act('stop', files), []);
});

testInside('the address of IPaddr2 is left on a link that is down, but not on lo', async host => {
  await host.run(`${ADD}; ip link set front down`);
  assert.deepEqual(await host.act('stop', address), [ADDRESS]);
  assert.deepEqual(await host.act('stop', address, `${DELETE}; ip address add 10.9.9.9/32 dev lo`), []);
  await host.run('ip address flush dev lo');
});

testInside(
  'an address is no part of an instance of a unique clone, nor of IPaddr2 for another link or address',
  async host => {
    await host.run(ADD);
    const stop = parameters =>
      host.act('stop', service(Object.values(parameters).join('_').replace(':', '_'), parameters, 'IPaddr2'));
    assert.deepEqual(await stop({ ip: '10.9.9.9', nic: 'front:0' }), [ADDRESS]);
    assert.deepEqual(await stop({ ip: '10.9.9.9', nic: 'port' }), []);
    assert.deepEqual(await stop({ ip: '10.9.9.8', peer: '10.9.9.9' }), []);
    assert.deepEqual(await host.act('stop', { ...address, resource: 'web:0' }), []);
  },
);

for (const [link, addCopy] of [
  ['without a network', 'ip address add 10.9.9.9/32 dev port'],
  ['in the same network', 'ip address add 10.9.9.2/24 dev port; ip address add 10.9.9.9/24 dev port'],
]) {
  testInside(
    `the same address on a second link ${link} is no part, also after a failed start`,
    async host => {
      await host.run(addCopy);
      await host.act('start', address, ':', 1);
      assert.deepEqual(await host.act('stop', address), []);
      assert.deepEqual(await host.act('start', address, ADD), [ADDRESS]);
      host.replaceExecutor();
      assert.deepEqual(await host.act('stop', address), [ADDRESS]);
      assert.deepEqual(await host.act('stop', address, DELETE), []);
      assert.deepEqual(await host.act('stop', address), []);
    },
  );

  for (const isRecorded of [true, false])
    testInside(
      `nor is it on a link ${link} after a start ${isRecorded ? 'that was earlier' : 'by hand'}`,
      async host => {
        await (isRecorded ? host.act('start', address, ADD) : host.run(ADD));
        await host.run(addCopy);
        assert.deepEqual(await host.act('stop', address, DELETE), []);
        assert.deepEqual(await host.act('stop', address), []);
      },
    );
}

testInside('IPaddr2 owns the address that its start has taken over', async host => {
  await host.run(ADD);
  await host.act('start', address);
  assert.deepEqual(await host.act('stop', address), [ADDRESS]);
});

testInside('a mount from before the start is no part', async host => {
  const files = service('web', { directory: `${host.folder}/data` }, 'Filesystem');
  await host.run('mkdir data; mount -t tmpfs none data');
  await host.act('start', files, 'mount -t tmpfs none data');
  const parts = await host.act('stop', files, 'umount data');
  await host.run('umount data');
  assert.deepEqual(parts, []);
});

testInside('a later executor finds the address that any agent has added', async host => {
  const custom = service('web', { vip: '2001:DB8:0::9/64' });
  await host.act('start', custom, 'ip address add 2001:db8::9/64 dev front');
  host.replaceExecutor();
  assert.deepEqual(await host.act('stop', custom), ['address 2001:db8::9 on front']);
});

testInside(
  'a server does not own the address on which it listens, even if both start together',
  async host => {
    const [early, late] = ['early', 'late'].map(id => service(id, { listen: '10.9.9.9' }));
    const parts = await Promise.all([
      host.act('start', early, 'until ip address | grep -q 10.9.9.9; do sleep 0.01; done'),
      host.act('start', address, ADD),
    ]);
    assert.deepEqual([...parts, await host.act('start', late)], [[], [ADDRESS], []]);
  },
);

if (!isInside)
  test('addresses and mounts are parts and give hints', {
    skip: spawnSync('unshare', [...UNSHARE, 'sh', '-c', ADD_LINK]).status !== 0 && 'unshare or ip cannot run',
  }, () => {
    const command = [...UNSHARE, process.execPath, import.meta.filename, '--in-namespaces'];
    const { status, stdout, stderr } = spawnSync('unshare', command, {
      encoding: 'utf8',
      env: { PATH: process.env.PATH },
    });
    assert.equal(status, 0, stdout + stderr);
    assert.match(stdout, /a mount is a part/);
  });

test('parameters name addresses and mounts in any spelling', () => {
  const names = listNamedThings({
    ip: '2001:DB8:0::1/64',
    list: '10.0.0.1/24,eth0',
    directory: '/srv//my data/',
    CRM_meta_name: 'lo',
  });
  for (const name of ['2001:db8::1', '10.0.0.1', 'eth0', '/srv/my data']) assert.ok(names.has(name), name);
  assert.ok(!names.has('lo'));
});

test('a parameter also names a mount by its device', () => {
  const mounts = [
    { name: '/srv', device: '/dev/sdb' },
    { name: '/', device: '/dev/sda' },
  ];
  assert.deepEqual(selectNamed(mounts, service('files', { device: '/dev/sdb' })), [mounts[0]]);
});
