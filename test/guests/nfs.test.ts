/** The guide for NFS on LVM, with the kernel's server and client. */
import assert from 'node:assert/strict';
import { assertNoWarning } from '../lab/health.ts';
import { readParts } from '../lab/manual.ts';
import {
  initTwoNodes,
  SLOW_CLOCK,
  TWO_NODES,
  testInGuests,
  waitForAnswer,
  waitForMember,
} from './guest-test.ts';
import type { Guests } from './guests.ts';

const CLIENT = 'node3';
const WRITES_PER_PHASE = 5;

const [prepareServer, prepareDisk, configure, mountFolder, switchOver] = readParts(
  'operating/shared-storage.md#nfs-on-lvm',
  [],
).map(({ commands }) => ['set -e', ...commands].join('\n'));

/** Holds a lock, and writes numbers through the locked file. It records each number that the server has confirmed. */
const WRITE_NUMBERS = `(
  flock 3
  while [ -e writing ] && sleep 1; do
    number=$((number + 1))
    echo $number | dd conv=fsync status=none >&3 || exit
    echo $number
  done
) 3>/mnt/numbers >confirmed`;

const COUNT_MISSING_NUMBERS = `set -e
umount /mnt
mount -t nfs4 10.77.0.120:/srv/nfs/projects /mnt
grep -vxFf /mnt/numbers confirmed | wc -l`;

const waitForAddress = (guests: Guests, node: string): Promise<void> =>
  waitForAnswer(`${node} has the address`, () => guests.execute(node, 'ip address | grep 10.77.0.120/'));

const countWrites = async (guests: Guests): Promise<number> =>
  Number(await guests.execute(CLIENT, 'wc -l <confirmed'));

/** The client writes to this server, which refuses the client's lock to another process. */
async function expectService(guests: Guests, server: string): Promise<void> {
  await waitForAddress(guests, server);
  const goal = (await countWrites(guests)) + WRITES_PER_PHASE;
  await waitForAnswer('the client writes or ends', () =>
    guests.execute(CLIENT, `[ -s result ] || [ $(wc -l <confirmed) -ge ${goal} ]`),
  );
  assert.equal(await guests.execute(CLIENT, 'cat result'), '');
  const lock = `import fcntl; fcntl.lockf(open('/srv/nfs/projects/numbers', 'r+'), fcntl.LOCK_EX | fcntl.LOCK_NB)`;
  await assert.rejects(guests.execute(server, `python3 -c "${lock}"`), /BlockingIOError/);
}

async function startClient(guests: Guests): Promise<void> {
  await guests.writeFile('/root/client', `${mountFolder}\n${WRITE_NUMBERS}`);
  await guests.execute(
    CLIENT,
    'touch writing confirmed; (sh client; echo "status $?") </dev/null >result 2>&1 &',
  );
}

async function prepareServers(guests: Guests): Promise<void> {
  // As after the installation of Debian's package.
  await guests.executeOnAll('systemctl start nfs-server', TWO_NODES);
  await guests.executeOnAll(prepareServer, TWO_NODES);
  await guests.execute('node1', prepareDisk);
}

async function startService(guests: Guests): Promise<void> {
  // The guide begins with the server on node1.
  await guests.execute('node1', 'crm_attribute -N node2 -n standby -v on');
  await guests.execute('node1', configure);
  await waitForAddress(guests, 'node1');
  await guests.execute('node1', 'crm_attribute -N node2 -n standby -D');
  await startClient(guests);
  await expectService(guests, 'node1');
}

async function moveServer(guests: Guests): Promise<void> {
  console.log(await guests.execute('node1', switchOver));
  await expectService(guests, 'node2');
  assert.doesNotMatch(await guests.execute('node1', 'crm_mon -1 --fence-history=3'), /Failed|reboot of/);
}

async function loseServer(guests: Guests): Promise<void> {
  await guests.cutPower('node2');
  await expectService(guests, 'node1');
}

async function compareNumbers(guests: Guests): Promise<void> {
  const endClient = 'rm writing; until [ -s result ]; do sleep 1; done; cat result';
  assert.equal(await guests.execute(CLIENT, endClient), 'status 0\n');
  assert.equal(await guests.execute(CLIENT, COUNT_MISSING_NUMBERS), '0\n');
  assert.doesNotMatch(await guests.execute(CLIENT, 'dmesg'), /lost \d+ locks|reclaim failed/);
  assert.equal(await guests.execute(CLIENT, 'ls -A /mnt'), 'numbers\n');
  console.log(`node1 has all ${await countWrites(guests)} writes`);
}

async function expectReturn(guests: Guests): Promise<void> {
  await waitForMember(guests, 'node2');
  const status = await guests.execute('node1', 'crm_resource --wait && crm_mon -1 --fence-history=3');
  assert.match(status, /reboot of node2 successful/);
  assert.doesNotMatch(status, /Failed Resource Actions/);
  assert.equal(await guests.execute('node2', 'dmsetup ls'), 'No devices found\n');
}

const STEPS = [
  prepareServers,
  initTwoNodes,
  startService,
  moveServer,
  loseServer,
  compareNumbers,
  expectReturn,
  assertNoWarning,
];

testInGuests(
  'an NFS client keeps its lock and its synced writes',
  3,
  async (_, guests) => {
    for (const step of STEPS) await step(guests);
  },
  [],
  SLOW_CLOCK,
);
