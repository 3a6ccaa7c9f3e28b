/** Warnings that need a look at the hosts of a database: for the health, and before a restart. */
import { isIP } from 'node:net';
import type { Starter } from '../../agents/starter.ts';
import { isExpectedFailure } from '../../core/base/failure.ts';
import { listPostgresqlDatabases } from '../../core/health/databases.ts';
import { adviseOnFork } from '../../core/health/postgresql.ts';
import { formatScript } from '../../core/postgresql/restore-ban.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import type { HostFacts } from '../../postgresql/setup-messages.ts';
import { normalizeAddress } from '../../system/normalize-address.ts';
import { BOOT_DANGER, describeDependents } from '../databases/request-checks.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { auditCopies } from '../hosts/postgresql-jobs.ts';
import type { Remark } from '../session/remarks.ts';
import type { Session } from '../session/session.ts';
import type { Copy } from './database.ts';
import {
  type Audited,
  compareFurtherSettings,
  compareSettings,
  listSettingWarnings,
} from './settings-findings.ts';

export function warnOfArchive(session: Session, { name, audit }: Audited): void {
  if (audit?.cannotReadArchive)
    session.warn(
      `${name} has no restore_command, so a takeover can begin a timeline that the archive has already, which ends the archiving: set one in postgresql.conf`,
    );
}

/** The timeline of a person's work stays in the archive when its copy is given up. */
export function describeFork(
  id: string,
  primary: Copy,
  { name, isManual, needsRecovery, position, audit }: Copy,
): readonly string[] {
  const timeline = position?.timeline.id ?? 0;
  const hasWritten = isManual && !needsRecovery;
  if (!hasWritten || !audit?.archives || timeline < (primary.position?.timeline.id ?? 0)) return [];
  return [
    `${name} can have archived its timeline ${timeline}, which a restore would follow. ${adviseOnFork(id)}`,
  ];
}

export function describeStarter(starter: Starter): readonly string[] {
  const { name, isEnabled } = starter;
  return [
    ...(isEnabled ? [`${name} starts PostgreSQL ${BOOT_DANGER}; "systemctl disable ${name}" ends that`] : []),
    ...describeDependents(starter),
  ];
}

const listHostWarnings = ({ audit, problems }: HostFacts): readonly string[] => [
  ...problems,
  ...(audit?.missingTablespaces ?? []).map(
    link =>
      `the files of the tablespace ${link} are missing: if it has tables, mount its disk, or keep the primary on another node`,
  ),
  ...(audit?.starters ?? []).flatMap(describeStarter),
  ...(audit?.pendingSettings ?? []).map(name => `the new value of ${name} does not apply before a restart`),
  ...(audit?.loweredLimits ?? []).map(
    name =>
      `the lower value of ${name} has no effect, because a start by the cluster keeps that of the data; to lower it, first restart the primary by hand in maintenance`,
  ),
];

/** The other hosts whose addresses have changed since the set-up. */
function listShutOutPeers(copy: Audited, copies: readonly Audited[]): readonly string[] {
  const admitted = copy.audit?.peerAddresses;
  if (admitted === undefined) return [];

  return copies.flatMap(({ name, audit }) => {
    const address = audit?.address ?? '';
    const isShutOut =
      name !== copy.name && isIP(address) !== 0 && !admitted.includes(normalizeAddress(address));
    return isShutOut ? `${name} (${address})` : [];
  });
}

function listUndoneSetup(
  id: string,
  copy: Audited & HostFacts,
  copies: readonly Audited[],
): readonly string[] {
  const { audit, password } = copy;
  const faults = [
    audit?.lacksRoleInclude &&
      'postgresql.conf lacks the line that includes pg_stat_tmp/pacemaker.conf, so a restart by hand in maintenance can lose commits',
    audit?.admitsPeers === false &&
      'pg_hba.conf lacks the lines for the replication, so a failover can shut the standbys out',
    ...listShutOutPeers(copy, copies).map(
      peer => `pg_hba.conf lacks the line for the replication to ${peer}`,
    ),
    password === undefined && 'the password for the replication is missing',
  ];
  return faults.flatMap(fault =>
    fault ? `${fault}; "${formatScript('postgresql', id, '').trim()}" restores it` : [],
  );
}

/** Audits the copies of each database on these hosts, for the health. */
export async function auditDatabases(
  session: Session,
  status: ClusterStatus,
  hosts: readonly ClusterHost[],
): Promise<readonly Remark[]> {
  const remarks: Remark[] = [];
  for (const { id, primitive, instances } of listPostgresqlDatabases(status)) {
    const active = instances.flatMap(({ activeOn }) => activeOn.map(({ name }) => name));
    const results = await Promise.all(
      hosts.map(async host => {
        const result = await auditCopies(session, [host], primitive);
        // A node that only votes has no PostgreSQL.
        return isExpectedFailure(result) && !active.includes(host.name) ? [] : result;
      }),
    );
    const failures = results.flatMap(result => (isExpectedFailure(result) ? result.message : []));

    // Only the hosts that the set-up has prepared have the password.
    const copies = results
      .flatMap(result => (isExpectedFailure(result) ? [] : result))
      .filter(({ name, password }) => password !== undefined || active.includes(name));
    remarks.push(...failures.map(toWarning), ...judgeCopies(id, copies));
  }
  return remarks;
}

const toWarning = (text: string): Remark => ({ level: 'warn', text });

const judgeCopies = (id: string, copies: readonly (Audited & HostFacts)[]): readonly Remark[] => [
  ...copies.flatMap(copy =>
    [...listHostWarnings(copy), ...listSettingWarnings(copy), ...listUndoneSetup(id, copy, copies)].map(
      text => toWarning(`${id} on ${copy.name}: ${text}`),
    ),
  ),
  ...compareSettings(copies).map(text => toWarning(`${id}: ${text}`)),
  ...compareFurtherSettings(copies).map((text): Remark => ({ level: 'info', text: `${id}: ${text}` })),
];
