/** The guide for NFS on LVM, with the kernel's server and client. */
import assert from 'node:assert/strict';
import { readParts } from '../lab/manual.ts';
import { formatSlowRecipe, startTwoNodes, TWO_NODES, testInGuests, waitForAnswer } from './guest-test.ts';
import type { Guests } from './guests.ts';

const CLIENT = 'node3';
const WRITES_PER_PHASE = 5;

const slowDownRecipe = (command: string): string =>
  command.replace(/^crm script run (.*)/, (_, words) => formatSlowRecipe(words));

const [prepareServer, prepareDisk, configure, writeNumbers] = readParts('operating/nfs.md', []).map(
  ({ commands }) => ['set -e', ...commands.map(slowDownRecipe)].join('\n'),
);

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
  await guests.writeFile('/root/client', writeNumbers.replace('while', '$& [ -e writing ] &&'));
  await guests.execute(
    CLIENT,
    'touch writing confirmed; (sh client; echo "status $?") </dev/null >result 2>&1 &',
  );
}

testInGuests('an NFS client writes under a lock', 3, async (_, guests) => {
  // As after the installation of Debian's package.
  await guests.executeOnAll('systemctl start nfs-server', TWO_NODES);
  await guests.executeOnAll(prepareServer, TWO_NODES);
  await guests.execute('node1', prepareDisk);
  await startTwoNodes(guests);
  await guests.execute('node1', 'crm_attribute -N node2 -n standby -v on');
  await guests.execute('node1', configure);
  await waitForAddress(guests, 'node1');
  await guests.execute('node1', 'crm_attribute -N node2 -n standby -D');
  await startClient(guests);
  await expectService(guests, 'node1');
});
