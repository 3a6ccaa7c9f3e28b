/**
 * Runs the commands of `docs/operating/pgsqlms.md` while a client writes, causes failures, and compares the history with
 * what the client has seen.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster } from './cluster.ts';
import { findObstacle, Hosts, waitUntil } from './hosts.ts';
import { findMissingFile } from './hosts-root.ts';
import { buildPresentPackage } from './lab-test.ts';
import { readParts } from './manual.ts';
import {
  AGENT,
  CREATE_RUN_FOLDER,
  DATA,
  DatabaseClient,
  findPrimary,
  SLOW_MS,
  setUpPgsqlms,
} from './postgresql.ts';

const NODES = ['node1', 'node2', 'node3'];
const POSTMASTER = `$(head -1 ${DATA}/postmaster.pid)`;
/** 2 s and the interval of the primary's monitor. */
const TOLERANCE_SECONDS = 2 + 5;
/** A shorter pause between two writes is only the load of the machine. */
const PAUSE_MS = 2000;

/** Once the primary is demoted, its checkpointer does not react, so that the shutdown never ends. */
const BLOCK_STOP = `until [ -e ${DATA}/standby.signal ] &&
  kill -STOP $(pgrep -P ${POSTMASTER} -f checkpointer); do sleep 0.05; done`;

const skip = findObstacle() ?? findMissingFile([AGENT, DATA]) ?? false;

test('a replicated database', { skip, timeout: 3_600_000 }, async context => {
  const hosts = await Hosts.start(4);
  const cluster = new Cluster(hosts, 3);
  const parts = readParts('operating/pgsqlms.md', NODES);
  const findPart = (pattern: RegExp) =>
    parts.find(({ commands }) => commands.some(line => pattern.test(line)));
  const runPart = (part, names = part.hosts) =>
    Promise.all(names.map(host => hosts.execute(host, ['set -e', ...part.commands].join('\n'))));
  const client = new DatabaseClient(hosts, 'node4');
  const settle = async (host: string, standbys: number) => {
    const begin = Date.now();
    const isReplicating = async () => {
      const scores = (await cluster.readStatus(host)).match(
        /name="master-postgres" value="(?:1001|1000|990)"/g,
      );
      return scores?.length === standbys + 1 && client.readWrites().at(-1)?.time > begin;
    };
    await waitUntil(
      'the client writes, and the standbys replicate',
      async () => (await isReplicating()) || wait(1000, false),
      SLOW_MS,
    );
    await hosts.execute(host, 'crm_resource --wait');
    await wait(10_000);
  };

  /** `cause` gets the primary. `describe` returns the expected text of the incident. */
  const observe = async (title: string, { cause, describe, losesNode = false }) => {
    const primary = await findPrimary(cluster);
    const survivors = NODES.filter(node => !losesNode || node !== primary);
    const begin = Date.now();
    const isInterrupted = async () => client.readWrites().at(-1).time < Date.now() - PAUSE_MS;
    await Promise.all([cause(primary), waitUntil('the writes are interrupted', isInterrupted, SLOW_MS)]);
    await settle(survivors[0], survivors.length - 1);
    const times = [begin, ...client.readWrites().flatMap(({ time }) => (time > begin ? time : []))].sort();
    // After a crash, the agent starts the primary for a moment to recover it. The gap lasts until the writes stay.
    const pauses = times.slice(1).flatMap((end, i) => (end - times[i] > PAUSE_MS ? [[times[i], end]] : []));
    const gap = (pauses.at(-1)[1] - pauses[0][0]) / 1000;
    const since = `--since=@${Math.floor(begin / 1000)}`;
    await context.test(title, async subtest => {
      subtest.diagnostic(await hosts.execute(survivors[0], `journalctl -u pacemaker ${since}`));
      subtest.diagnostic(
        `the client's gap: ${gap} s (without writes: ${pauses.map(([from, to]) => `${(to - from) / 1000} s`).join(', ')})`,
      );
      subtest.diagnostic((await hosts.execute(survivors[0], 'crm history story')).split('\n\n').at(-1));
      for (const node of survivors) {
        const history = JSON.parse(await hosts.execute(node, 'crm history story json'));
        const incidents = history.filter(incident => Date.parse(incident.end) >= begin);
        assert.equal(incidents.length, 1, `incidents on ${node}`);
        const [{ absences, ...incident }] = incidents;
        for (const pattern of describe(primary)) assert.match(JSON.stringify(incident), pattern);
        const [away, ...more] = absences.filter(({ resource }) => /postgres|database/.test(resource));
        subtest.diagnostic(`${node}: away for ${away?.seconds} s`);
        assert.deepEqual(more, []);
        assert.ok(Math.abs(away.seconds - gap) <= TOLERANCE_SECONDS);
      }
    });
    if (!losesNode) return;
    await waitUntil(`${primary} has booted`, () => hosts.succeeds(primary, CREATE_RUN_FOLDER));
    await runPart(findPart(/^crm cluster start/), [primary]);
    await cluster.waitUntilOnline();
    await settle('node1', 2);
  };

  try {
    await hosts.allowSsh();
    await hosts.executeOnAll(CREATE_RUN_FOLDER);
    const packageFile = buildPresentPackage(hosts);
    await Promise.all(NODES.map(node => hosts.execute(node, `dpkg -i ${packageFile}`)));
    await hosts.execute('node1', 'crm cluster init -y -N node1 -N node2 -N node3');
    await cluster.enableFencing();
    // The load average is that of all hosts together.
    await hosts.execute('node1', 'crm_attribute -n load-threshold -v 1000%');
    await hosts.executeOnAll('systemctl disable --now ssh');
    const switchover = findPart(/resource switchover/);
    await setUpPgsqlms(hosts, NODES);
    await hosts.writeFile('/root/block-stop', BLOCK_STOP);
    await client.start();
    await settle('node1', 2);

    await observe('a switchover', {
      cause: () => runPart(switchover),
      describe: () => [/"causes":\["root \(crm\w* on node1\)[^"]*database/, /promoted on node2/],
    });
    await observe('a killed primary', {
      cause: primary => hosts.execute(primary, `kill -KILL ${POSTMASTER} $(pgrep -P ${POSTMASTER}) || true`),
      describe: primary => [new RegExp(`"causes":\\["monitor of postgres on ${primary} failed`)],
    });
    await observe('a power cut', {
      cause: primary => hosts.control('kill', primary),
      describe: primary => [
        new RegExp(`"causes":\\["${primary} was lost`),
        new RegExp(`${primary} was fenced`),
      ],
      losesNode: true,
    });
    await observe('a hanging stop', {
      cause: primary =>
        hosts.execute(primary, `systemd-run sh /root/block-stop && crm node standby ${primary} reboot`),
      describe: primary => [
        /"causes":\["[^"]*standby/,
        /stop hung in `pg_ctl /,
        new RegExp(`${primary} was fenced`),
      ],
      losesNode: true,
    });
    await runPart(findPart(/history story/));

    assert.equal(hosts.readFencedHosts().length, 2);
    assert.deepEqual(await client.listLostWrites(), []);
    context.diagnostic(`${client.readWrites().length} confirmed writes`);
    const [, fenced] = hosts.readFencedHosts();
    assert.match(
      await hosts.execute(fenced, 'cat /var/log/pacemaker/timeout-*-postgres-stop.txt'),
      /pg_ctl .* stop/,
    );
  } catch (error) {
    context.diagnostic(hosts.saveLogs());
    throw error;
  } finally {
    await hosts.stop();
  }
});
