/**
 * Tests the fence devices now: the answer to "would fencing work tonight?". Every host runs `monitor` of its devices. Then one host
 * queries each device for the power of each online node, which shows whether the device knows that machine.
 */
import { findLevels } from '../../core/cib/fencing-levels.ts';
import { WATCHDOG_DEVICE } from '../../core/model/fence-parameters.ts';
import { findNodeByName, nodeName } from '../../core/model/names.ts';
import { isFencedByWatchdog } from '../../core/scheduler/fence-coverage.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { observeHost, probeText } from '../../observation/observe.ts';
import type { ClusterHost } from '../../planning/procedures/setup/operations.ts';
import { quoteForShell } from '../../system/ssh/host-command.ts';
import type { Session } from '../session/session.ts';

/** The hosts of the cluster, and the remote nodes. A guest is fenced by a stop of its resource. */
export const listFencingTargets = (
  names: readonly string[],
  status: ClusterStatus | undefined,
): readonly string[] => [
  ...names,
  ...(status?.nodes ?? []).flatMap(({ name, kind, online }) => (kind === 'remote' && online ? name : [])),
];

/** Prints `covers NODE DEVICE`, `works DEVICE` and `fails DEVICE REASON` for the devices that this host may use, then `tested`. */
export const createFencingTest = (nodes: readonly string[]): string => `
for node in ${nodes.map(quoteForShell).join(' ')}; do
  stonith_admin --list "$node" 2>/dev/null | sed "/ found$/d; s/^ */covers $node /"
done
stonith_admin --list-registered 2>/dev/null | sed '/ found$/d' | while read -r device; do
  if reason=$(stonith_admin --query "$device" 2>&1 </dev/null); then echo "works $device"
  else echo "fails $device" $reason; fi
done
echo tested`;

interface TestOutput {
  readonly host: ClusterHost;
  readonly lines: readonly string[];
  /** The cluster does not run there. */
  readonly isStopped: boolean;
}

interface FencingTest {
  readonly nodes: readonly string[];
  readonly outputs: readonly TestOutput[];
  /** Returns the present status, if the cluster runs on this host. */
  readonly queryStatus: () => Promise<ClusterStatus | undefined>;
}

/** A power state, as `stonith_admin --power-status` prints it. */
interface Power {
  readonly state: string;
  readonly reason?: string | undefined;
}

/** A device for one node. */
interface TestedDevice {
  readonly id: string;
  /** The other hosts on which its `monitor` succeeds. */
  readonly users: readonly ClusterHost[];
  readonly power: Power;
}

interface FinishedTest extends FencingTest {
  readonly status: ClusterStatus | undefined;
  /** By node. */
  readonly devices: ReadonlyMap<string, readonly TestedDevice[]>;
}

/** The fencer ends the query earlier, unless `pcmk_status_timeout` is very long. */
const QUERY_TIMEOUT_SECONDS = 300;

const OFFLINE: Power = { state: 'untested', reason: 'the node is not known to be online' };

function isOnline(status: ClusterStatus | undefined, name: string): boolean {
  const node = status && findNodeByName(status.nodes, name);
  return node?.online === true && !node.unclean;
}

/** A host with Pacemaker has no such query, so the first host with an answer counts. */
async function queryPower(
  session: Session,
  node: string,
  { id, users }: Omit<TestedDevice, 'power'>,
): Promise<Power> {
  const script = `stonith_admin --power-status ${quoteForShell(node)} --device ${quoteForShell(id)} </dev/null`;
  for (const host of users) {
    const { facts, failure } = await observeHost(
      session,
      host,
      { power: probeText(script) },
      { timeoutSeconds: QUERY_TIMEOUT_SECONDS, skipsClock: true },
    );
    // The agent may have run.
    if (failure !== undefined) return { state: 'untested', reason: `${host.name}: ${failure}` };
    const [, state, reason] = /^(on|off|failed|untested)(?:: (.*))?$/m.exec(facts.power) ?? [];
    if (state !== undefined) return { state, reason };
  }
  return { state: 'untested', reason: 'no other node has "stonith_admin --power-status"' };
}

const findNodeLevels = (status: ClusterStatus | undefined, node: string) =>
  findLevels(nodeName(node), status?.cib, []);

/** One query at a time, because a device can allow only one login. */
async function testDevices(
  session: Session,
  node: string,
  { outputs, queryStatus }: FencingTest,
  status: ClusterStatus | undefined,
): Promise<readonly TestedDevice[]> {
  const levels = findNodeLevels(status, node);
  const devices: TestedDevice[] = [];
  for (const id of listDevices(outputs).filter(device => levels?.flat().includes(device) ?? true)) {
    const users = outputs
      .filter(({ lines }) => lines.includes(`covers ${node} ${id}`) && lines.includes(`works ${id}`))
      .flatMap(({ host }) => (host.name === node ? [] : host));
    if (users.length === 0) continue;
    const power = isOnline(status, node) ? await queryPower(session, node, { id, users }) : OFFLINE;
    // The node can have been shut down or fenced since the last status.
    const isOutdated = power.state === 'off' && !isOnline(await queryStatus(), node);
    devices.push({ id, users, power: isOutdated ? OFFLINE : power });
  }
  return devices;
}

const listDevices = (outputs: readonly TestOutput[]): readonly string[] => [
  ...new Set(
    outputs.flatMap(({ lines }) => lines.flatMap(line => /^(?:works|fails) (\S+)/.exec(line)?.[1] ?? [])),
  ),
];

/** The levels, or else the single devices, that have no known fault. */
function listWorkingMeans(
  node: string,
  devices: readonly TestedDevice[],
  status: ClusterStatus | undefined,
): readonly (readonly string[])[] {
  const working = devices.filter(({ power }) => ['on', 'untested'].includes(power.state)).map(({ id }) => id);
  if (status !== undefined && isFencedByWatchdog(status, node)) working.push(WATCHDOG_DEVICE);
  const means = findNodeLevels(status, node) ?? working.map(id => [id]);
  return means.filter(ids => ids.every(id => working.includes(id)));
}

/** The devices for this node whose `monitor` has failed on another host, and has succeeded on none of the others. */
function listFailedDevices(
  node: string,
  { outputs }: FencingTest,
  status: ClusterStatus | undefined,
): readonly string[] {
  const levels = findNodeLevels(status, node);
  const isForNode = (id: string): boolean => {
    if (levels !== undefined) return levels.flat().includes(id);
    const targets = outputs
      .flatMap(({ lines }) => lines.map(line => line.split(' ')))
      .flatMap(([word, target, device]) => (word === 'covers' && device === id ? target : []));
    // A device that refuses the login cannot list its targets either.
    return targets.length === 0 || targets.includes(node);
  };

  const others = outputs.filter(({ host }) => host.name !== node);
  const works = (id: string): boolean => others.some(({ lines }) => lines.includes(`works ${id}`));
  return listDevices(others).filter(id => !works(id) && isForNode(id));
}

/** Returns whether there is no error. `isProven`: another device knows the node's machine. */
function reportFaults(
  session: Session,
  node: string,
  devices: readonly TestedDevice[],
  { isProven }: { readonly isProven: boolean },
): boolean {
  const advice = 'check its parameters, such as pcmk_host_map';
  let ok = true;
  for (const { id, power } of devices) {
    if (power.state === 'off')
      ok = session.error(
        `${node}: the fence device ${id} reports this running node as off, so a fencing would succeed and leave it running; ${advice}`,
      );
    if (power.state !== 'failed') continue;
    const text = `${node}: the fence device ${id} cannot query the power of this node (${power.reason}); ${advice}`;
    if (isProven) session.warn(text);
    else ok = session.error(text);
  }
  return ok;
}

function describeDevice({ id, users, power }: TestedDevice): string {
  const remark = power.state === 'untested' ? ` [target not tested: ${power.reason}]` : '';
  return `${id} (from ${users.map(({ name }) => name).join(', ')})${remark}`;
}

function reportNode(session: Session, node: string, test: FinishedTest): boolean {
  const { status } = test;
  const devices = test.devices.get(node) ?? [];
  const usable = listWorkingMeans(node, devices, status).flat();
  const working = devices.filter(({ id }) => usable.includes(id));
  const isProven = working.some(({ power }) => power.state === 'on');
  let ok = reportFaults(session, node, devices, { isProven });

  if (usable.length > 0) {
    // fence_kdump always passes its test, but switches nothing off. It must not hide the dead power switch of the next level.
    for (const id of isProven ? [] : listFailedDevices(node, test, status))
      ok = session.error(
        `${node}: the fence device ${id} works on no other node, and no other device has reported this node as on`,
      );
    session.writeLine(
      `  ${node}: ${working.map(describeDevice).join(', ') || 'its watchdog [target not tested]'}`,
    );
    return ok;
  }
  const hasTested = (name: string): boolean =>
    test.outputs.some(
      ({ host, lines, isStopped }) => host.name === name && lines.includes('tested') && !isStopped,
    );
  const isRemote = (name: string): boolean =>
    status?.nodes.find(other => other.name === name)?.kind === 'remote';
  const silent = test.nodes.filter(name => name !== node && !isRemote(name) && !hasTested(name));
  if (ok && silent.length > 0) {
    session.writeLine(`  ${node}: not checked, because ${silent.join(', ')} could not test the devices`);
    return true;
  }
  if (findNodeLevels(status, node) !== undefined)
    return session.error(`${node}: each of its fencing levels has a device that works on no other node`);
  return session.error(`${node}: no other node has a working fence device for it`);
}

/** Queries the power of each node. Prints nothing, so that other checks can run beside it. */
export async function finishFencingTest(session: Session, test: FencingTest): Promise<FinishedTest> {
  const devices = new Map<string, readonly TestedDevice[]>();
  if (listDevices(test.outputs).length === 0) return { ...test, status: undefined, devices };

  const status = await test.queryStatus();
  for (const node of test.nodes) devices.set(node, await testDevices(session, node, test, status));
  return { ...test, status, devices };
}

/**
 * Prints for each node which devices can fence it, and from which other nodes. Returns whether the test has found no fault.
 * Without any device, the check of the cluster's options reports the problem.
 */
export function reportFencingTest(session: Session, test: FinishedTest): boolean {
  if (listDevices(test.outputs).length === 0) return true;
  let ok = true;
  for (const { host, lines } of test.outputs) {
    for (const line of lines) {
      const [, device, reason] = /^fails (\S+) ?(.*)/.exec(line) ?? [];
      if (device !== undefined)
        session.warn(`${host.name}: the fence device ${device} does not work: ${reason}`);
    }
    if (!lines.includes('tested'))
      ok = session.error(`${host.name}: the test of the fence devices did not finish`);
  }
  session.writeLine('Fencing, tested now:');
  for (const node of test.nodes) ok = reportNode(session, node, test) && ok;
  return ok;
}
