import assert from 'node:assert/strict';
import { test } from 'node:test';
import { answerProbes, NEW_HOST, type ProbeOutputs } from '../../../test/support/hosts/probe-outputs.ts';
import { SimulatedHosts } from '../../../test/support/hosts/simulated-hosts.ts';
import { createTestSession } from '../../../test/support/hosts/test-session.ts';
import { Shell } from '../shell/shell.ts';

const formatNode = (id: number) => `node {\nname: node${id}\nnodeid: ${id}\nring0_addr: 10.0.0.${id}\n}`;

const formatConfiguration = (device = '') => `totem {\ncrypto_cipher: aes256\ncrypto_hash: sha256\n}
nodelist {\n${formatNode(1)}\n${formatNode(2)}\n}
quorum {\ndevice {\nmodel: net\n${device}\n}\n}\n`;

const SHORT_TIMES = 'timeout: 3000\nsync_timeout: 5000';
const HEURISTICS = 'heuristics {\nmode: on\nexec_gateway: /bin/ping -c 4 gateway\n}';

const formatStatus = (timeoutMs: number, syncMs: number) =>
  `HB interval:\t${timeoutMs}ms\nSync HB interval:\t${syncMs}ms\n`;

interface Situation {
  /** The facts of node2, or nothing if it does not answer. */
  readonly peer?: ProbeOutputs | null;
  readonly members?: readonly number[];
  readonly isForced?: boolean;
}

/** Reloads on node1. Returns the refusal, or nothing after a reload. */
async function reload({
  peer = {},
  members = [1, 2],
  isForced = false,
}: Situation): Promise<string | undefined> {
  const votes = `Total votes: 3\nQuorum: 2\n${members.map(id => ` ${id} 1 node${id}\n`).join('')}`;
  const hosts = new SimulatedHosts('node1', (host, { operation }) => {
    if (operation?.kind !== 'observe') return operation ? undefined : '';
    const own = host === 'node1' ? {} : peer;
    if (own === null) return { status: 255, output: '', errors: 'No route to host' };
    return answerProbes(operation.probes, {
      ...NEW_HOST,
      configuration: formatConfiguration(),
      votes,
      ...own,
    });
  });
  hosts.files.set('node1:/etc/corosync/corosync.conf', formatConfiguration());

  const { session, takeErrors } = createTestSession(hosts.runCommand);
  session.options.force = isForced;
  const isDone = await new Shell(session).executeWords(['corosync', 'reload']);
  assert.equal(hosts.commands.includes('node1: corosync-cfgtool -R'), isDone);
  return isDone ? undefined : takeErrors();
}

test('a reload needs the same key on all members, unless it is forced', async () => {
  assert.equal(await reload({}), undefined);
  for (const key of ['digest 2', 'missing /etc/corosync/authkey'])
    assert.match(await reload({ peer: { key } }), /node1 and node2 have different keys.*crm cluster copy/);
  assert.equal(await reload({ peer: { key: 'digest 2' }, isForced: true }), undefined);
});

for (const [title, lines, key, isRefused] of [
  ['no crypto lines, and another key', '', 'digest 2', true],
  ['no crypto lines, and no key', '', 'missing /etc/corosync/authkey', false],
  ['encryption turned off, and another key', 'secauth: off\n', 'digest 2', false],
] as const)
  test(`a reload is ${isRefused ? 'refused' : 'accepted'} beside a member with ${title}`, async () => {
    const configuration = formatConfiguration().replace(/(?:crypto_.*\n)+/, lines);
    assert.equal(/different keys/.test((await reload({ peer: { configuration, key } })) ?? ''), isRefused);
  });

test('a host that does not answer prevents a reload only if it is a member', async () => {
  assert.match(await reload({ peer: null }), /node2 does not answer/);
  assert.equal(await reload({ peer: null, members: [1] }), undefined);
});

test('a reload does not change the times of the quorum device', async () => {
  const configuration = formatConfiguration(SHORT_TIMES);
  assert.match(
    await reload({ peer: { configuration, deviceStatus: formatStatus(10_000, 30_000) } }),
    /node2: corosync-qdevice runs with other times.*crm cluster timing/,
  );
  assert.equal(await reload({ peer: { configuration, deviceStatus: formatStatus(3000, 5000) } }), undefined);
});

test('new heuristics beside short times need their own limits, and those that run already do not', async () => {
  const configuration = formatConfiguration(`${SHORT_TIMES}\n${HEURISTICS}`);
  const deviceStatus = formatStatus(3000, 5000);
  assert.match(
    await reload({ peer: { configuration, deviceStatus } }),
    /node2: the heuristics .* do not fit/,
  );

  const running = `${deviceStatus}Heuristics result:\tPass\n`;
  assert.equal(await reload({ peer: { configuration, deviceStatus: running } }), undefined);
});
