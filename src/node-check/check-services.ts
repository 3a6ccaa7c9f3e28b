/** The requirements of services that one script shows, for the check of a node. */
import type { HostFinding } from '../core/cib/node-checks.ts';
import type { Layout } from '../core/messages/inspection.ts';
import type { HostAccess } from '../observation/host-access.ts';
import { GLANCE, observeHost } from '../observation/observe.ts';
import type { ClusterHost } from '../planning/procedures/setup/operations.ts';
import { checkAutostart, checkPostgresqlStart } from './boot-files.ts';
import { checkConnectionResets } from './connection-resets.ts';
import { checkDrbdFencing } from './drbd.ts';
import { checkGaleraAccess } from './galera.ts';
import { checkMariadbSecret } from './mariadb.ts';
import { checkAddresses } from './network.ts';
import { checkNfsInitScript } from './nfs.ts';
import { checkGaleraNames, checkMigrationLogins, probeOwners } from './peers.ts';
import type { Readiness } from './readiness.ts';
import { checkAppendOnlyFile, checkQuotedPassword } from './redis.ts';
import type { Check, Service, ServiceResult } from './services.ts';
import { checkStarters } from './starters.ts';
import { checkUnits, type Units } from './units.ts';

/** Each returns nothing if no service needs it. */
const CHECKS = {
  serviceUnits: checkUnits,
  starters: checkStarters,
  autostart: checkAutostart,
  postgresql: checkPostgresqlStart,
  drbd: checkDrbdFencing,
  network: checkAddresses,
  resets: checkConnectionResets,
  nfs: checkNfsInitScript,
  logins: checkMigrationLogins,
  names: checkGaleraNames,
  galera: checkGaleraAccess,
  mariadb: checkMariadbSecret,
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

/** Runs the checks as one script. `names` are those of their sections. */
export async function runChecks(
  access: HostAccess,
  host: ClusterHost,
  checks: readonly (Check | undefined)[],
  names: readonly string[] = [],
): Promise<{ readonly results: readonly ServiceResult[]; readonly failure: string | undefined }> {
  const probes = checks.flatMap((check, i) =>
    check === undefined ? [] : [[names[i] ?? `check${i}`, check] as const],
  );
  if (probes.length === 0) return { results: [], failure: undefined };

  const limits = { ...GLANCE, skipsClock: true, loginSeconds: LOGIN_SECONDS };
  const { facts, failure } = await observeHost(access, host, Object.fromEntries(probes), limits);
  return { results: failure === undefined ? Object.values(facts).flat() : [], failure };
}

export async function observeServices(
  session: HostAccess,
  host: ClusterHost,
  {
    services,
    units,
    layout,
  }: { readonly services: readonly Service[]; readonly units: Units; readonly layout: Layout },
): Promise<ServiceObservation> {
  const checks = Object.values(CHECKS).map(create => create(services, units, layout));
  const { results: all, failure } = await runChecks(session, host, checks, Object.keys(CHECKS));
  const byService = Map.groupBy(all, ([id]) => id);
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
