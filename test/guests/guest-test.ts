import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { waitUntil } from '../lab/hosts.ts';
import { formatCorosyncConfiguration } from './configuration.ts';
import { FENCE_AGENT, findObstacle, type GuestOptions, Guests } from './guests.ts';

const MINUTE_MS = 60_000;
/** Each login costs a guest about a second. */
const PAUSE_MS = 8000;

export const TWO_NODES = ['node1', 'node2'];

/** The defaults of `crm cluster init`, and timeouts for emulated processors. */
const BASE_CONFIGURATION = `
property stonith-enabled=true load-threshold=1000%
rsc_defaults resource-stickiness=1 early-monitor=true
op_defaults timeout=300s
primitive power stonith:fence_guest params pcmk_host_list="node1 node2" pcmk_delay_base=20s pcmk_monitor_timeout=120s
`;

export const SLOW_CLOCK: GuestOptions = { clockRate: 0.25 };

const FENCING = `
property stonith-enabled=true load-threshold=1000%
primitive power stonith:fence_guest params pcmk_host_list="node1 node2" pcmk_delay_base="node1:5s" op monitor interval=1h
`;

/** Emulated processors need longer timeouts, and would be busy with the monitors. */
export const slowDown = (configuration: string): string =>
  configuration
    .replace(/timeout=\d+s/g, 'timeout=600s')
    .replace(/interval=(\d+)s/g, (_, seconds) => `interval=${6 * Number(seconds)}s`);

/** The commands that give a folder a file system of its own, which writes nothing back unless a program flushes it. */
export const formatLossyDisk = (folder: string): string => `set -e
mkfs.ext4 -q /dev/vdb -d ${folder}
echo '/dev/vdb ${folder} ext4 commit=3600,noauto_da_alloc' >>/etc/fstab
mount ${folder}
echo vm.dirty_writeback_centisecs=0 >/etc/sysctl.d/writeback.conf
sysctl -qp /etc/sysctl.d/writeback.conf`;

/** Declares a test in new guests. After a failure, it prints their logs. */
export function testInGuests(
  title: string,
  count: number,
  body: (context: TestContext, guests: Guests) => Promise<void>,
  neededPrograms: readonly string[] = [],
  options: GuestOptions = {},
): void {
  test(title, { skip: findObstacle(neededPrograms) ?? false, timeout: 120 * MINUTE_MS }, async context => {
    const guests = await Guests.start(count, options);
    try {
      await body(context, guests);
    } catch (error) {
      const log = 'tail -n 40 /var/log/pacemaker/pacemaker.log; crm_mon -1rf';
      for (const name of guests.names)
        context.diagnostic(await guests.execute(name, log).catch(failure => String(failure)));
      throw error;
    } finally {
      await guests.stop();
    }
  });
}

/** Repeats a request until it succeeds. */
export const waitForAnswer = (description: string, ask: () => Promise<unknown>): Promise<void> => {
  const isAnswered = (): Promise<boolean> =>
    ask().then(
      () => true,
      () => wait(PAUSE_MS, false),
    );
  return waitUntil(description, isAnswered, 15 * MINUTE_MS);
};

/** For a node that boots. */
export const waitForMember = (guests: Guests, node: string): Promise<void> =>
  waitForAnswer(`${node} has joined`, () =>
    guests.execute(node, `systemctl is-active pacemaker && crmadmin -S ${node} | grep S_NOT_DC`),
  );

/** Starts a cluster whose nodes can fence each other. */
export async function startTwoNodes(guests: Guests): Promise<void> {
  await guests.writeFile('/etc/corosync/corosync.conf', formatCorosyncConfiguration([1, 2]));
  await guests.writeFile('/usr/sbin/fence_guest', FENCE_AGENT);
  await guests.executeOnAll(
    'chmod +x /usr/sbin/fence_guest && systemctl enable --now corosync pacemaker && sync',
    TWO_NODES,
  );
  await loadConfiguration(guests, BASE_CONFIGURATION, TWO_NODES);
}

/** The same with `crm cluster init` and the usual timeouts, for guests with `SLOW_CLOCK`. */
export async function initTwoNodes(guests: Guests): Promise<void> {
  await guests.writeFile('/usr/sbin/fence_guest', FENCE_AGENT);
  await guests.executeOnAll('chmod +x /usr/sbin/fence_guest', TWO_NODES);
  await guests.execute('node1', 'crm cluster init -y -N node1 -N node2');
  await loadConfiguration(guests, FENCING, TWO_NODES);
  await guests.executeOnAll('sync', TWO_NODES);
}

/** Waits until the nodes are members. */
export const loadConfiguration = (guests: Guests, text: string, nodes = guests.names): Promise<void> =>
  waitForAnswer('the cluster has its configuration', () =>
    guests.execute(
      'node1',
      `test "$(crm_node -p | wc -w)" = ${nodes.length} && crm --force configure load update - <<'END'${text}END`,
    ),
  );

export async function findNode(guests: Guests, resource: string): Promise<string> {
  const output = await guests.execute('node1', `crm_resource --locate --resource ${resource}`);
  return / is running on: (\S+)/.exec(output)?.[1] ?? assert.fail(output);
}
