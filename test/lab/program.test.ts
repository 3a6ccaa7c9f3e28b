/** The program that creates lab hosts: its faults, its fence agent, and its separation from the machine. */
import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { findObstacle, Hosts, PROGRAM, waitUntil } from './hosts.ts';

const skip = process.env.PACEMAKER_LAB ? 'PACEMAKER_LAB selects another program' : (findObstacle() ?? false);

describe('lab hosts', { skip, timeout: 600_000 }, () => {
  let hosts: Hosts;
  before(async () => {
    hosts = await Hosts.start(3);
  });
  after(() => hosts.stop());

  const reaches = (from, to) => hosts.succeeds(from, `ping -c 1 -W 0.3 ${to}`);
  const readBoot = host => hosts.execute(host, 'cat /proc/sys/kernel/random/boot_id').catch(() => 'off');
  const fence = (from, action, host) =>
    hosts.execute(from, `printf 'action=${action}\\nport=${host}\\n' | fence_lab; echo $?`);

  async function expectReboot(host, cause) {
    const [first, firstOfPeer] = [await readBoot(host), await readBoot('node1')];
    await cause();
    await waitUntil(`${host} has booted`, async () => ![first, 'off'].includes(await readBoot(host)));
    assert.equal(await readBoot('node1'), firstOfPeer);
  }

  test('a host has its own name, address and disk, and no service of the machine', async () => {
    await hosts.execute('node2', 'touch /etc/only-node2');
    assert.match(await hosts.execute('node2', 'hostname; hostname -I'), /^node2\n10\.77\.0\.2 /);
    assert.equal(await hosts.succeeds('node1', 'test -e /etc/only-node2'), false);
    assert.equal(existsSync('/etc/only-node2'), false);
    assert.equal(await hosts.execute('node2', 'systemctl is-system-running --wait'), 'running\n');
    assert.equal(await hosts.execute('node2', 'ss -Hltun; ip route show default'), '');
  });

  test('a command that kills its process group fails, and the test continues', async () => {
    assert.equal(await hosts.succeeds('node1', 'kill -9 0'), false);
    assert.equal(await hosts.execute('node1', 'hostname'), 'node1\n');
  });

  test("no process of a host has access to the machine's clock, kernel or disks", async () => {
    for (const pid of [1, '$$']) {
      const capabilities = await hosts.execute('node1', `grep CapBnd /proc/${pid}/status`);
      const mask = BigInt(`0x${capabilities.split(/\s/)[1]}`);
      for (const [name, bit] of Object.entries({ modules: 16n, hardware: 17n, clock: 25n }))
        assert.equal((mask >> bit) & 1n, 0n, name);
    }
    const writable = '/proc/sysrq-trigger /proc/sys/kernel /proc/sys/vm /proc/sys/fs /sys/kernel';
    assert.equal(await hosts.execute('node1', `find ${writable} -type f -writable 2>/dev/null || :`), '');
    assert.equal(await hosts.execute('node1', "find /dev -type b -o -name 'watchdog*' -o -name 'rtc*'"), '');
  });

  test('isolate and split drop the packets between their sides only, until heal', async () => {
    const listLinks = () =>
      Promise.all([reaches('node1', 'node2'), reaches('node1', 'node3'), reaches('node2', 'node3')]);
    await hosts.control('isolate', 'node3');
    assert.deepEqual(await listLinks(), [true, false, false]);
    await hosts.control('heal');
    await hosts.control('split', 'node1', 'node2');
    await waitUntil('only one link is cut', async () => (await listLinks()).join() === 'false,true,true');
    await hosts.control('heal');
    await waitUntil('all links work', async () => !(await listLinks()).includes(false));
  });

  test('cut1 drops the packets of one direction', async () => {
    const countRequests = async host =>
      Number(await hosts.execute(host, 'nstat -asz IcmpInEchos | awk "/Icmp/{print \\$2}"'));
    const arrives = async (from, to) => {
      const count = await countRequests(to);
      await reaches(from, to);
      return (await countRequests(to)) > count;
    };
    await hosts.control('cut1', 'node1', 'node2');
    assert.deepEqual([await arrives('node1', 'node2'), await arrives('node2', 'node1')], [false, true]);
    await hosts.control('heal');
  });

  test('delay slows the packets of a host, and TCP still carries much data', async () => {
    const measure = async () =>
      Number(/time=([\d.]+)/.exec(await hosts.execute('node1', 'ping -c 1 node2'))[1]);
    await hosts.allowSsh();
    await hosts.control('delay', 'node2', '100');
    assert.ok((await measure()) >= 100);
    const copy = 'ssh -o StrictHostKeyChecking=no node2 head -c 300000 /dev/zero | wc -c';
    assert.equal(await hosts.execute('node1', copy), '300000\n');
    await hosts.control('delay', 'node2', '1', '30');
    assert.match(await hosts.execute('node1', 'ping -q -c 100 -i 0.01 -W 1 node2'), / [1-8]\d% packet loss/);
    await hosts.control('delay', 'node2', '0');
    await waitUntil('the link is fast', async () => (await measure()) < 100);
  });

  test('a frozen host runs nothing until it is thawed', async () => {
    const file = join(hosts.sharedFolder, 'thawed');
    await hosts.control('freeze', 'node2');
    const command = hosts.execute('node2', `touch ${file}`);
    await wait(500);
    assert.equal(existsSync(file), false);
    await hosts.control('thaw', 'node2');
    await command;
    assert.equal(existsSync(file), true);
  });

  test('a power cut keeps the disk, and loses the memory', async () => {
    await hosts.execute('node2', 'touch /root/on-disk /run/in-memory');
    await hosts.control('kill', 'node2');
    await assert.rejects(hosts.execute('node2', 'true'), /node2 is off/);
    await hosts.control('boot', 'node2');
    await hosts.execute('node2', 'test -e /root/on-disk && test ! -e /run/in-memory');
  });

  test('a host that reboots itself returns, and one that powers itself off does not', async () => {
    // The command is still running when the shutdown stops and ends all processes.
    await expectReboot('node2', () => hosts.succeeds('node2', 'systemctl reboot; exec sleep 300'));
    await expectReboot('node2', () => hosts.succeeds('node2', 'systemctl reboot --force --force'));
    await hosts.succeeds('node2', 'systemctl poweroff');
    await waitUntil('node2 is off', async () => (await fence('node1', 'status', 'node2')) === '2\n');
    await hosts.control('boot', 'node2');
  });

  test('the fence agent switches a frozen and isolated host', async () => {
    await hosts.control('isolate', 'node3');
    await expectReboot('node3', async () => {
      await hosts.control('freeze', 'node3');
      assert.equal(await fence('node1', 'reboot', 'node3'), '0\n');
    });
    await expectReboot('node3', async () => {
      await hosts.execute('node1', 'fence_lab -o off -n node3');
      assert.equal(await fence('node1', 'status', 'node3'), '2\n');
      await hosts.execute('node1', 'fence_lab --action on --plug node3');
      assert.equal(await fence('node1', 'status', 'node3'), '0\n');
    });
    assert.equal(await fence('node1', 'off', 'node9'), '1\n');
    assert.deepEqual(hosts.readFencedHosts(), ['node3', 'node3']);
    await hosts.control('heal');
  });

  test('a fencing does not boot a host that is held', async () => {
    await hosts.control('hold', 'node2');
    await hosts.execute('node1', 'fence_lab -o reboot -n node2 && sleep 5');
    assert.equal(await readBoot('node2'), 'off');
    await hosts.control('boot', 'node2');
    assert.notEqual(await readBoot('node2'), 'off');
  });

  test('a fencing during a boot is no failure of that boot', async () => {
    for (const seconds of [0, 0.2, 0.5]) {
      await hosts.control('kill', 'node3');
      const fencing = hosts.execute('node1', `sleep ${seconds}; fence_lab -o reboot -n node3`);
      await Promise.all([hosts.control('boot', 'node3'), fencing]);
    }
    await hosts.control('boot', 'node3');
    assert.notEqual(await readBoot('node3'), 'off');
  });

  test('a host accepts commands while its systemd restarts', async () => {
    const restarts = hosts.execute('node2', 'for i in 1 2 3 4 5; do systemctl daemon-reexec; done');
    for (let i = 0; i < 20; i += 1) await hosts.execute('node2', 'true');
    await restarts;
  });

  test('of two hosts that fence each other, one survives', async () => {
    const start = join(hosts.sharedFolder, 'start');
    const duel = [
      ['node2', 'node3'],
      ['node3', 'node2'],
    ].map(([from, to]) =>
      hosts.succeeds(from, `until [ -e ${start} ]; do :; done; fence_lab -o off -n ${to}`),
    );
    await wait(500);
    writeFileSync(start, '');
    assert.deepEqual((await Promise.all(duel)).sort(), [false, true]);
    const states = [await fence('node1', 'status', 'node2'), await fence('node1', 'status', 'node3')];
    assert.deepEqual(states.sort(), ['0\n', '2\n']);
  });
});

describe('the end of a lab', { skip, timeout: 300_000 }, () => {
  function createFolder(context) {
    const folder = mkdtempSync(join(tmpdir(), 'lab-'));
    context.after(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, 'kept'), '');
    return folder;
  }

  test('it is removed when its owner ends, and the shared files stay', async context => {
    const shared = createFolder(context);
    const folder = `/run/lab-test-${process.pid}-owned`;
    const owner = spawn('sleep', ['300']);
    context.after(() => owner.kill());
    const env = { ...process.env, LAB_DIR: folder, LAB_BIND: shared, LAB_OWNER: String(owner.pid) };
    execFileSync(PROGRAM, ['up', '1'], { env });
    const cgroup = readFileSync(join(folder, 'cgroup'), 'utf8').trim();
    owner.kill();
    await waitUntil('the folder is removed', async () => !existsSync(folder));
    assert.deepEqual([existsSync(cgroup), existsSync(join(shared, 'kept'))], [false, true]);
  });

  test('up and down leave a folder alone that is not a lab', context => {
    const folder = createFolder(context);
    for (const words of [['up', '1'], ['down']])
      assert.equal(spawnSync(PROGRAM, words, { env: { ...process.env, LAB_DIR: folder } }).status, 1);
    assert.equal(existsSync(join(folder, 'kept')), true);
  });

  test('a failed up leaves nothing behind', context => {
    const folder = join(createFolder(context), 'lab');
    const env = { ...process.env, LAB_DIR: folder, LAB_BIND: join(folder, 'missing') };
    assert.match(spawnSync(PROGRAM, ['up', '1'], { env, encoding: 'utf8' }).stderr, /missing/);
    assert.equal(existsSync(folder), false);
  });
});

test('a host of a large lab boots while a peer sends packets to it', { skip }, async context => {
  // From 17 hosts on, each boot enters all peers into the table of neighbours.
  const hosts = await Hosts.start(17);
  context.after(() => hosts.stop());
  await hosts.execute('node17', `systemd-run bash -c 'while :; do echo >/dev/udp/10.77.0.2/5405; done'`);
  for (let round = 0; round < 5; round += 1) {
    await hosts.control('kill', 'node2');
    await hosts.control('boot', 'node2');
    assert.match(await hosts.execute('node2', 'ip neighbour show 10.77.0.17'), /PERMANENT/);
  }
});
