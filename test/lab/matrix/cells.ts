/** Runs the cells of the matrix: one fault of one service each. */
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster } from '../cluster.ts';
import { waitUntil } from '../hosts.ts';
import { findThreshold, type Service } from './services.ts';
import type { Site } from './site.ts';

/** A fault `after` a regular monitor leaves its first seconds to the early monitors. One `before` it is the worst moment. */
export type Moment = 'before' | 'after';

export interface Cell {
  name: string;
  hasSecondCopy: boolean;
  isFenced: boolean;
  /** A fail count keeps the service from a node. */
  isBanned: boolean;
  /** The service has not returned without an administrator. */
  staysDown: boolean;
  lostWrites: number;
  gapSeconds: number;
  ownGapSeconds: number;
}

const RETURN_LIMIT_MS = 100_000;
/** A longer pause between two answers is an outage. */
const PAUSE_MS = 4000;
/** Two runs of one cell with one manager can differ by that much. */
const GAP_TOLERANCE_SECONDS = 10;

/** Waits until the service has answered for that long, from now on. */
export async function waitForService(
  site: Site,
  service: Service,
  steadyMs = PAUSE_MS + 500,
): Promise<boolean> {
  const limit = Date.now() + RETURN_LIMIT_MS;
  await wait(steadyMs);
  const isSteady = () => site.measureGap(service, Date.now() - steadyMs) < PAUSE_MS;
  const answers = () => site.measureGap(service, Date.now() - 1000) < 1000;
  while (!(isSteady() && answers())) {
    if (Date.now() > limit + (answers() ? steadyMs : 0)) return false;
    await wait(1000);
  }
  return true;
}

const administer = (site: Site, command: string) =>
  waitUntil(command, () => site.hosts.succeeds('node1', command), 240_000);

async function setRole(site: Site, { id }: Service, role: 'Started' | 'Stopped'): Promise<void> {
  await administer(site, `crm_resource -r ${id} --meta -p target-role -v ${role}`);
  const result = `operation='${role === 'Started' ? 'start' : 'stop'}'][@rc-code='0'`;
  const query = condition => `cibadmin -Q --xpath "//lrm_rsc_op[@id='${id}_last_0'][@${condition}]"`;
  await administer(
    site,
    role === 'Started' ? query(result) : `crm_resource -r ${id} --locate 2>&1 | grep -q NOT`,
  );
}

/** Does the administrator's work after a cell. */
async function repair(site: Site, service: Service, hasSecondCopy: boolean): Promise<void> {
  await new Cluster(site.nodes).waitUntilOnline();
  if (hasSecondCopy) {
    await setRole(site, service, 'Stopped');
    await site.nodes.executeOnAll(`${service.removeCopy} || true`);
  }
  await administer(site, `crm_resource --cleanup -r ${service.id}`);
  if (hasSecondCopy) await setRole(site, service, 'Started');
  if (await waitForService(site, service)) return;
  if (hasSecondCopy) throw new Error(`${service.id} cannot be repaired`);
  await repair(site, service, true);
}

/** A shell command that ends at that moment. */
function formatWait({ id, definition, intervalSeconds }: Service, moment: Moment): string {
  const trigger = `/run/trigger-${id}.${moment}`;
  if (definition.startsWith('ocf:'))
    return `touch ${trigger}; timeout 120 bash -c 'exec <> <(:); while [ -e ${trigger} ]; do read -t 0.05; done; true' || exit`;
  // A unit has no agent to wait for, and no moment in which its monitor is wrong. Another timeout restarts the interval.
  const record = `//lrm_rsc_op[@id='${id}_monitor_${intervalSeconds * 1000}'][@on_node='$(uname -n)'][@rc-code='0']`;
  return `readCall() { cibadmin -Q --xpath "${record}" | grep -o 'call-id="[0-9]*"'; }; old=$(readCall)
    cibadmin -M -o resources -X '<op id="${id}-monitor-${intervalSeconds}s" timeout="${20_001 + (Date.now() % 999)}ms"/>' || exit
    for try in $(seq 200); do new=$(readCall) && [ "$new" != "$old" ] && break; sleep 0.7; done`;
}

async function move(site: Site, service: Service): Promise<void> {
  const { id } = service;
  const source = await site.findNode(service);
  await administer(site, `crm_resource --ban -r ${id} -N ${source}`);
  const limit = Date.now() + 2 * RETURN_LIMIT_MS;
  // A service that does not arrive is a result of the cell.
  while (Date.now() < limit && site.listNodes(service).every(node => node === source)) await wait(1000);
  await waitForService(site, service);
  await administer(site, `crm_resource --clear -r ${id}`);
}

async function injectFault(site: Site, service: Service, faultName: string, moment: Moment): Promise<void> {
  const { onAllNodes, onHost = '', onDisk, isBetweenMonitors, moves = 0 } = service.faults[faultName];
  if (onAllNodes !== undefined) await site.nodes.executeOnAll(onAllNodes);
  await site.executeAt(
    service,
    `${moves === 0 ? formatWait(service, isBetweenMonitors ? 'after' : moment) : ''}\n${onHost}`,
  );
  if (onDisk !== undefined) await site.executeOnDisk(service, onDisk);
  for (let count = 0; count < moves; count += 1) await move(site, service);
}

function hasBan(site: Site, service: Service): Promise<boolean> {
  const counts = `//nvpair[starts-with(@name, 'fail-count-${service.id}#')]`;
  return site.hosts.succeeds(
    'node1',
    `cibadmin -Q --xpath "${counts}[@value='INFINITY' or @value>=${findThreshold(service)}]"`,
  );
}

async function runCell(site: Site, service: Service, faultName: string, moment: Moment): Promise<Cell> {
  const fencings = site.hosts.readFencedHosts().length;
  const wasFenced = () => site.hosts.readFencedHosts().length > fencings;
  const ignoreAfterFencing = async error => {
    await wait(10_000);
    if (!wasFenced()) throw error;
  };
  if (service.dirty !== undefined && /killed/.test(faultName))
    await site.executeAt(service, service.dirty).catch(ignoreAfterFencing);
  const start = Date.now();
  await injectFault(site, service, faultName, moment).catch(ignoreAfterFencing);
  const staysDown = !(await waitForService(site, service, (service.intervalSeconds + 5) * 1000));
  const gapSeconds = site.measureGap(service, start) / 1000;
  const hasSecondCopy = site.hasSecondCopy(service, start);
  const isBanned = await hasBan(site, service);
  const { undo, ownGapSeconds = 0 } = service.faults[faultName];
  if (undo !== undefined) await Promise.all(site.nodes.names.map(node => site.hosts.succeeds(node, undo)));
  await repair(site, service, hasSecondCopy);
  const lostWrites = await site.countLostWrites(service, start).catch(ignoreAfterFencing);
  return {
    name: `${service.id}: ${faultName}`,
    hasSecondCopy,
    isFenced: wasFenced(),
    isBanned,
    staysDown,
    lostWrites: lostWrites ?? 0,
    gapSeconds,
    ownGapSeconds,
  };
}

/** The harms of a cell that its reference does not have. */
export function listHarms(cell: Cell, reference: Cell): string[] {
  const harms = ['hasSecondCopy', 'isFenced', 'staysDown', 'lostWrites'].filter(
    harm => cell[harm] && !reference[harm],
  );
  // A fencing clears the fail counts of its node.
  if (cell.isBanned && !reference.isBanned && !reference.isFenced) harms.push('isBanned');
  // The answers of a second copy shorten the gap, and the gap of a service that stays down has no end.
  const hasGap = !reference.hasSecondCopy && !reference.staysDown;
  if (hasGap && cell.gapSeconds > Math.max(reference.gapSeconds, cell.ownGapSeconds) + GAP_TOLERANCE_SECONDS)
    harms.push('gapSeconds');
  return harms;
}

/**
 * The services meet their faults side by side. A fencing hits them all, and the recovery of one slows the others. So a cell with a
 * fencing, or a slow one, is repeated alone, unless it has done a harm that no other cell can cause.
 */
export async function runCells(
  site: Site,
  services: readonly Service[],
  moment: Moment,
  { record, isSlow }: { record: (cell: Cell) => void; isSlow: (cell: Cell) => boolean },
): Promise<void> {
  const repeated: [Service, string][] = [];
  const results = await Promise.allSettled(
    services.map(async service => {
      for (const faultName of Object.keys(service.faults)) {
        const cell = await runCell(site, service, faultName, moment);
        if (
          (cell.isFenced || isSlow(cell)) &&
          services.length > 1 &&
          !cell.hasSecondCopy &&
          cell.lostWrites === 0
        ) {
          console.log(`to be repeated alone: ${describeCell(cell)}`);
          repeated.push([service, faultName]);
        } else record(cell);
      }
    }),
  );
  for (const [service, faultName] of repeated) record(await runCell(site, service, faultName, moment));
  const errors = results.flatMap(result => (result.status === 'rejected' ? [result.reason] : []));
  if (errors.length > 0) throw new Error(errors.join('\n'));
}

export async function stopAndStart(site: Site, service: Service): Promise<void> {
  await setRole(site, service, 'Stopped');
  await waitUntil(`no host has ${service.id}`, async () => site.listNodes(service).length === 0);
  await setRole(site, service, 'Started');
  const start = Date.now();
  await waitUntil(`${service.id} answers`, async () => site.readAnswers(service).at(-1).time > start);
}

export const describeCell = (cell: Cell): string =>
  [
    `${cell.name}: gap ${cell.gapSeconds.toFixed(1)} s`,
    cell.hasSecondCopy && 'SECOND COPY',
    cell.isFenced && 'FENCING',
    cell.isBanned && 'BAN',
    cell.staysDown && 'STAYS DOWN',
    cell.lostWrites > 0 && `${cell.lostWrites} WRITES LOST`,
  ]
    .filter(Boolean)
    .join(', ');
