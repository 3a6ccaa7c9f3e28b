/** The inspection of a host: the harms that new resources would do there. The hourly check has most of these for the existing ones. */

import { type Failure, failWith } from '../core/base/failure.ts';
import type { Candidate, FoundHarm } from '../core/messages/inspection.ts';
import type { HostHarm } from '../core/model/harms.ts';
import type { HostAccess } from '../observation/host-access.ts';
import { GLANCE, observeHost } from '../observation/observe.ts';
import type { ClusterHost } from '../planning/procedures/setup/operations.ts';
import { checkAutostart, checkPostgresqlStart } from './boot-files.ts';
import { checkBootMounts } from './boot-mounts.ts';
import { LOGIN_SECONDS } from './check-services.ts';
import { checkDrbdFencing } from './drbd.ts';
import { checkHiddenFiles } from './hidden-files.ts';
import { Inquiry } from './inquiry.ts';
import { checkDatabaseListeners, checkLocalDatabases } from './local-databases.ts';
import { checkHostAddresses } from './network.ts';
import { checkNfsInitScript, checkNfsTracker } from './nfs.ts';
import { checkPresentMounts } from './present-mounts.ts';
import { checkSameDisks } from './same-disks.ts';
import type { Check, NewService } from './services.ts';
import { checkEnabledUnits, readUnits, type Units } from './units.ts';

type CreateCheck = (services: readonly NewService[], units: Units) => Check | undefined;

const CHECKS: Readonly<Record<HostHarm, readonly CreateCheck[]>> = {
  'boot-start': [checkEnabledUnits, checkAutostart, checkPostgresqlStart],
  'boot-mount': [checkBootMounts],
  'present-mount': [checkPresentMounts],
  'same-disk': [checkSameDisks],
  'hidden-files': [checkHiddenFiles],
  'host-address': [checkHostAddresses],
  'unfenced-mirror': [checkDrbdFencing],
  'nfs-leftover': [checkNfsInitScript, checkNfsTracker],
  'local-database': [checkLocalDatabases],
  'loopback-database': [checkDatabaseListeners],
};

const toService = (candidate: Candidate): NewService => ({
  ...candidate,
  parameters: new Map(candidate.parameters.map(({ name, value }) => [name, value])),
});

/** Changes nothing on the host. Fails if an answer is missing. */
export async function inspectHost(
  access: HostAccess,
  host: ClusterHost,
  candidates: readonly Candidate[],
): Promise<readonly FoundHarm[] | Failure> {
  const services = candidates.map(toService);
  const inquiry = new Inquiry(access, host, { storage: [], loginSeconds: LOGIN_SECONDS });
  const units = await readUnits(inquiry, services);
  const [gap] = inquiry.failures;
  if (gap !== undefined) return failWith(gap);

  const checks = Object.values(CHECKS)
    .flat()
    .flatMap(create => create(services, units) ?? []);
  if (checks.length === 0) return [];

  const probes = Object.fromEntries(checks.map((check, i) => [`harm${i}`, check]));
  const limits = { ...GLANCE, skipsClock: true, loginSeconds: LOGIN_SECONDS };
  const { facts, failure } = await observeHost(access, host, probes, limits);
  if (failure !== undefined) return failWith(failure);

  return Object.values(facts)
    .flat()
    .flatMap(([resource, result]) => ('text' in result ? { resource, text: result.text } : []));
}
