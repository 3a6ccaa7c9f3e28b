/** The inspection of a host: the harms that a change would do there, and its tests. The hourly check has most of these for the existing resources. */

import { type Failure, failWith, isExpectedFailure } from '../core/base/failure.ts';
import type { FoundHarm, Job, Layout, Report } from '../core/messages/inspection.ts';
import type { HostHarm } from '../core/model/harms.ts';
import type { HostAccess } from '../observation/host-access.ts';
import type { ClusterHost } from '../planning/procedures/setup/operations.ts';
import { checkAutostart, checkPostgresqlStart } from './boot-files.ts';
import { LOGIN_SECONDS, runChecks } from './check-services.ts';
import { checkDrbdFencing } from './drbd.ts';
import { checkGaleraAllowlist, checkGaleraData } from './galera.ts';
import { checkHiddenFiles } from './hidden-files.ts';
import { Inquiry } from './inquiry.ts';
import { findLeftFiles } from './left-files.ts';
import { checkDatabaseListeners, checkLocalDatabases } from './local-databases.ts';
import { checkNeighbours } from './neighbours.ts';
import { checkHostAddresses } from './network.ts';
import { checkNfsInitScript, checkNfsTracker, checkOtherExports } from './nfs.ts';
import { checkPresentMounts } from './present-mounts.ts';
import { checkSameDisks } from './same-disks.ts';
import { type Check, type NewService, normalizeFolder, toParameterMap } from './services.ts';
import { checkStarters } from './starters.ts';
import { runTests } from './tests.ts';
import { checkCalendars } from './timers.ts';
import { readUnits, type Units } from './units.ts';

type CreateCheck = (services: readonly NewService[], units: Units) => Check | undefined;

/** `checkStarters` finds the first, and more of `boot-start`. `findLeftFiles` and `checkNeighbours` find the others. */
type SpecialHarm = 'boot-mount' | 'left-files' | 'foreign-address';

const CHECKS: Readonly<Record<Exclude<HostHarm, SpecialHarm>, readonly CreateCheck[]>> = {
  'boot-start': [checkAutostart, checkPostgresqlStart],
  'no-calendar': [checkCalendars],
  'present-mount': [checkPresentMounts],
  'same-disk': [checkSameDisks],
  'hidden-files': [checkHiddenFiles],
  'host-address': [checkHostAddresses],
  'unfenced-mirror': [checkDrbdFencing],
  'nfs-leftover': [checkNfsInitScript, checkNfsTracker],
  'other-export': [checkOtherExports],
  'local-database': [checkLocalDatabases],
  'loopback-database': [checkDatabaseListeners],
  'own-databases': [checkGaleraData],
  'locked-out-node': [checkGaleraAllowlist],
};

const NO_LAYOUT: Layout = { services: [], clones: [] };

async function findHarms(
  access: HostAccess,
  host: ClusterHost,
  { candidates, questions: { layout = NO_LAYOUT, movers = [], claims = [] } }: Job,
): Promise<readonly FoundHarm[] | Failure> {
  const inquiries: Inquiry[] = [];
  const inquire = (folders: readonly string[]): Inquiry => {
    const inquiry = new Inquiry(access, host, {
      storage: folders.map(normalizeFolder),
      loginSeconds: LOGIN_SECONDS,
    });
    inquiries.push(inquiry);
    return inquiry;
  };

  const services = candidates.map(candidate => ({
    ...candidate,
    parameters: toParameterMap(candidate.parameters),
  }));
  const [units, leftFiles] = await Promise.all([
    readUnits(inquire([]), services),
    findLeftFiles(movers, inquire),
  ]);
  const [gap] = inquiries.flatMap(({ failures }) => [...failures]);
  if (gap !== undefined) return failWith(gap);

  const checks = Object.entries(CHECKS).flatMap(([cause, creators]) =>
    creators.map(create => withCause(cause, create(services, units))),
  );
  const { results, failure } = await runChecks(access, host, [
    checkStarters(services, units, layout),
    ...checks,
    checkNeighbours(services, claims),
  ]);
  if (failure !== undefined) return failWith(failure);

  const harms = results.flatMap(([resource, result]) =>
    'text' in result ? { resource, text: result.text, cause: result.cause ?? '' } : [],
  );
  return [...harms, ...leftFiles];
}

const withCause = (cause: string, check: Check | undefined): Check | undefined =>
  check && { ...check, read: output => check.read(output).map(([id, result]) => [id, { cause, ...result }]) };

/** Changes nothing on the host. Fails if an answer about a harm is missing. */
export async function inspectHost(
  access: HostAccess,
  host: ClusterHost,
  { candidates, questions = {} }: Pick<Job, 'candidates'> & Partial<Job>,
): Promise<Report | Failure> {
  const [harms, tests] = await Promise.all([
    findHarms(access, host, { candidates, questions }),
    questions.tests && runTests(access, host, questions.tests),
  ]);
  if (isExpectedFailure(harms)) return harms;
  return isExpectedFailure(tests) ? tests : { harms, ...(tests && { tests }) };
}
