/** The requirements of services that one script shows: for the check of a node, and before a change. */
import type { HostFinding } from '../core/cib/node-checks.ts';
import type { HostAccess } from '../observation/host-access.ts';
import { GLANCE, observeHost } from '../observation/observe.ts';
import type { ClusterHost } from '../planning/procedures/setup/operations.ts';
import { checkAutostart, checkPostgresqlStart } from './boot-files.ts';
import { checkBootMounts } from './boot-mounts.ts';
import { checkConnectionResets } from './connection-resets.ts';
import { checkDrbdFencing } from './drbd.ts';
import { checkAddresses } from './network.ts';
import { checkNfsInitScript } from './nfs.ts';
import { checkGaleraNames, checkMigrationLogins, probeOwners } from './peers.ts';
import type { Readiness } from './readiness.ts';
import { checkAppendOnlyFile, checkQuotedPassword } from './redis.ts';
import type { Service } from './services.ts';
import { checkUnits, type Units } from './units.ts';

/** Each returns nothing if no service needs it. */
const CHECKS = {
  serviceUnits: checkUnits,
  bootMounts: checkBootMounts,
  autostart: checkAutostart,
  postgresql: checkPostgresqlStart,
  drbd: checkDrbdFencing,
  network: checkAddresses,
  resets: checkConnectionResets,
  nfs: checkNfsInitScript,
  logins: checkMigrationLogins,
  names: checkGaleraNames,
  redis: checkAppendOnlyFile,
  redisPassword: checkQuotedPassword,
  owners: probeOwners,
};

export type SetupCheck = keyof typeof CHECKS;

/** Each change waits this long if a firewall drops ssh. The health has logged in before. */
export const LOGIN_SECONDS = 5;

interface ServiceObservation {
  readonly failure: string | undefined;
  readonly select: (service: Service) => Readiness;
}

export async function observeServices(
  session: HostAccess,
  host: ClusterHost,
  services: readonly Service[],
  units: Units,
): Promise<ServiceObservation> {
  const checks = Object.entries(CHECKS).flatMap(([key, create]) => {
    const check = create(services, units);
    return check === undefined ? [] : [[key, check] as const];
  });
  const { facts = {}, failure } =
    checks.length === 0
      ? {}
      : await observeHost(session, host, Object.fromEntries(checks), {
          ...GLANCE,
          skipsClock: true,
          loginSeconds: LOGIN_SECONDS,
        });
  const byService = Map.groupBy(failure === undefined ? Object.values(facts).flat() : [], ([id]) => id);
  const select = ({ id }: Service): Readiness => {
    const results = (byService.get(id) ?? []).map(([, result]) => result);
    const findings = results.filter((result): result is HostFinding => 'text' in result);
    return {
      // A unit can have several names.
      findings: [...new Map(findings.map(finding => [finding.text, finding])).values()],
      facts: results.filter(result => 'kind' in result),
    };
  };
  return { failure, select };
}
