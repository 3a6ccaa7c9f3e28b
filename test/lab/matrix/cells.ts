/** Runs the cells of the matrix: one fault of one service each. */
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster } from '../cluster.ts';
import { waitUntil } from '../hosts.ts';
import type { Service } from './services.ts';
import type { Site } from './site.ts';

/** A fault `after` a regular monitor leaves its first seconds to the early monitors. One `before` it is the worst moment. */
export type Moment = 'before' | 'after';

export interface Cell {
  name: string;
  hasSecondCopy: boolean;
  isFenced: boolean;
  /** The service has not returned without an administrator. */
  staysDown: boolean;
  lostWrites: number;
  gapSeconds: number;
}

const RETURN_LIMIT_MS = 100_000;
/** A longer pause between two answers is an outage. */
const PAUSE_MS = 4000;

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

async function injectFault(site: Site, service: Service, faultName: string, moment: Moment): Promise<void> {
  const fault = service.faults[faultName];
  const trigger = `/run/trigger-${service.id}.${moment}`;
  // The monitor of a unit has no agent to wait for, and no moment in which it is wrong.
  const delay = service.definition.startsWith('ocf:')
    ? `touch ${trigger}; timeout 120 bash -c 'exec <> <(:); while [ -e ${trigger} ]; do read -t 0.05; done; true' || exit`
    : '';
  await site.executeAt(service, `${delay}\n${'onHost' in fault ? fault.onHost : ''}`);
  if ('onDisk' in fault) await site.executeOnDisk(service, fault.onDisk);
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
  await repair(site, service, hasSecondCopy);
  const lostWrites = await site.countLostWrites(service, start).catch(ignoreAfterFencing);
  return {
    name: `${service.id}: ${faultName}`,
    hasSecondCopy,
    isFenced: wasFenced(),
    staysDown,
    lostWrites: lostWrites ?? 0,
    gapSeconds,
  };
}

/** The services meet their faults side by side. A fencing hits them all, so each cell that has seen one is repeated alone. */
export async function runCells(
  site: Site,
  services: readonly Service[],
  moment: Moment,
  record: (cell: Cell) => void,
): Promise<void> {
  const repeated: [Service, string][] = [];
  await Promise.all(
    services.map(async service => {
      for (const faultName of Object.keys(service.faults)) {
        const cell = await runCell(site, service, faultName, moment);
        if (cell.isFenced && services.length > 1 && !cell.hasSecondCopy && cell.lostWrites === 0)
          repeated.push([service, faultName]);
        else record(cell);
      }
    }),
  );
  for (const [service, faultName] of repeated) record(await runCell(site, service, faultName, moment));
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
    cell.staysDown && 'STAYS DOWN',
    cell.lostWrites > 0 && `${cell.lostWrites} WRITES LOST`,
  ]
    .filter(Boolean)
    .join(', ');
