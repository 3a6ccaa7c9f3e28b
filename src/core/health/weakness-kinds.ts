import { MIN_STALL_SECONDS } from '../model/stalled-messages.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { findClosedGates } from './closed-gates.ts';
import { findDatabaseProblems, listDamagedArchives } from './database-problems.ts';
import { findDownLinks, listNodesWithLateLinks } from './down-links.ts';
import { findFailedAlerts } from './failed-alerts.ts';
import { findFailedUnfencings } from './fencing-attempts.ts';
import { findInternalErrors } from './internal-errors.ts';
import { findBadRuns } from './jobs.ts';
import { UNSAFE_OBJECTS } from './mariadb.ts';
import { findCheckProblems, listUncheckedNodes, listUncheckedSubjects } from './node-checks.ts';
import { findExpiringCertificates } from './node-problems.ts';
import { findRedisProblems } from './redis.ts';
import { findLostCarriers, findLostGateways, findLostRedundancy, findMissingCopies } from './redundancy.ts';
import { findRollFailures } from './roll-failures.ts';
import { findStalledActions } from './stalled-actions.ts';
import { findStalledMessages, listAllNodes } from './stalled-messages.ts';
import { findStalls } from './stalls.ts';
import { findStoppedParts } from './stopped-parts.ts';
import { findUnhealthyNodes } from './unhealthy-nodes.ts';
import { listIdleSubjects, listUnmonitoredSubjects } from './unknown-subjects.ts';
import { findUnverifiedWrites } from './unverified-writes.ts';
import { listWarmingEnds } from './warming-up.ts';
import {
  findMissingMonitors,
  findMissingVotes,
  findProcedures,
  findUnreadyReplicas,
  findUnsafeSettings,
  listMarkEnds,
} from './weaknesses.ts';

const ARCHIVE_DELAY = { afterSeconds: 90, isIntermittent: true };
const HOLE_RULE = {
  ...ARCHIVE_DELAY,
  listUnknown: (status: ClusterStatus) => [
    ...listUnmonitoredSubjects(status),
    ...listDamagedArchives(status),
  ],
};

export const WEAKNESS_KINDS = {
  'lost-carrier': {
    finders: [findLostCarriers],
    severities: ['attention', 'failed'],
    meaning: 'A node has no carrier for a watched address. It is `failed` on the node that has the address.',
    page: 'operating/recipes.md#a-pulled-cable',
    warns: 'yes',
    alerts: { afterSeconds: 30, listUnknown: listIdleSubjects },
  },
  'no-failover': {
    finders: [findCheckProblems],
    isSideEffect: true,
    severities: ['attention'],
    meaning:
      'A service would stay down after [the next failure](#the-next-failure). It gives no warning while a node is offline, in standby or in maintenance.',
    page: 'operating/health.md#the-next-failure',
    warns: 'yes',
    alerts: { no: 'rehearsal' },
  },
  'last-resort': {
    finders: [findCheckProblems],
    isSideEffect: true,
    severities: ['attention'],
    meaning:
      'After [the next failure](#the-next-failure), a service could only start on a node where its last start has failed.',
    page: 'operating/health.md#the-next-failure',
    warns: 'yes',
    alerts: { no: 'rehearsal' },
  },
  unchecked: {
    finders: [findCheckProblems],
    severities: ['note', 'attention'],
    meaning:
      'The rehearsal of [the next failure](#the-next-failure) has no result yet. It needs attention if the rehearsal has failed.',
    page: 'operating/health.md#the-next-failure',
    warns: 'yes',
    alerts: { no: 'rehearsal' },
  },
  'service-check': {
    finders: [findCheckProblems],
    severities: ['attention', 'note'],
    meaning: '[The check of a node](requirements.md) has a finding about a service.',
    page: 'operating/health.md#is-the-spare-node-ready',
    warns: 'yes',
    alerts: { afterSeconds: 60, listUnknown: listUncheckedSubjects },
  },
  'node-check': {
    finders: [findCheckProblems],
    severities: ['attention', 'note'],
    meaning: '[The check of a node](requirements.md) has a finding about the host.',
    page: 'operating/health.md#other-findings',
    warns: 'yes',
    alerts: {
      afterSeconds: 60,
      // The package restarts that server, unless `policy-rc.d` forbids it.
      byCause: { 'old-web': { no: 'requested' } },
      only: 'each finding except an old `pacemaker-web`',
      listUnknown: listUncheckedNodes,
    },
  },
  'node-unchecked': {
    finders: [findCheckProblems],
    severities: ['attention', 'note'],
    meaning: 'The last check of a node is too old. A node that was never checked is a `note`.',
    page: 'operating/health.md#other-findings',
    warns: 'yes',
    alerts: { afterSeconds: 3900, listUnknown: listUncheckedNodes },
  },
  'database-copy': {
    finders: [findDatabaseProblems, findRedisProblems],
    isLiveOnly: true,
    severities: ['attention', 'failed', 'note'],
    meaning:
      'A copy of PostgreSQL lags, waits, is being repaired, has no free connection, refuses its settings, has untried ones, cannot write or archive its WAL, or lacks a synchronous standby at another site. A copy of MariaDB lags, waits or is being repaired, or its database has events or tables outside of InnoDB. A copy of Redis waits, has foreign keys, refuses writes or the login, or has the agent of the distribution. Waiting commits and conflicting copies of PostgreSQL and MariaDB are `failed`. A folder that a repair has kept is a `note`. Lag, a wait and a running repair give no warning.',
    page: 'operating/replicated-database.md#read-its-state',
    warns: 'yes',
    alerts: {
      afterSeconds: 30,
      byCause: {
        // PostgreSQL repeats a failed archive_command after a minute. A new primary needs a moment to fail, too.
        archiver: ARCHIVE_DELAY,
        'archive-hole': HOLE_RULE,
        'archive-loss': HOLE_RULE,
        // During a switchover, no primary reports them.
        [UNSAFE_OBJECTS]: { afterSeconds: 30, isIntermittent: true },
      },
      only: 'waiting commits, a conflict, an agent that cannot do its work, commits at only one site, tables or events of MariaDB that a failover can damage or stop, and a slot that holds WAL back; after 90 s for a WAL archive that fails or has a hole',
      listUnknown: listUnmonitoredSubjects,
    },
  },
  'replica-not-ready': {
    finders: [findUnreadyReplicas],
    isLiveOnly: true,
    isSideEffect: true,
    severities: ['attention', 'failed', 'note'],
    meaning:
      'A replica has no positive promotion score. It is `failed` if no other replica can take over, and a `note` just after its start. If it must never be the primary, ban that role from its node. Streaming standbys of `pgsql` and workers of `SAPHanaController` are exempt.',
    page: 'operating/health.md#the-next-failure',
    warns: 'yes',
    alerts: { afterSeconds: 30, listUnknown: listUnmonitoredSubjects, listDeadlines: listWarmingEnds },
  },
  'missing-vote': {
    finders: [findMissingVotes],
    isLiveOnly: true,
    severities: ['attention', 'failed'],
    meaning:
      'A node lacks the vote of the quorum device. It is `failed` if the loss of one more node would cost the quorum.',
    page: 'operating/nodes.md#a-quorum-device',
    warns: 'yes',
    alerts: { afterSeconds: 30 },
  },
  'link-down': {
    finders: [findDownLinks],
    isLiveOnly: true,
    severities: ['attention'],
    meaning:
      'A link of Corosync between two members has been down for 20 s, while another one connects them.',
    page: 'operating/nodes.md#links',
    warns: 'yes',
    alerts: { afterSeconds: 30, listUnknown: listNodesWithLateLinks },
  },
  'running-procedure': {
    finders: [findProcedures],
    isLiveOnly: true,
    severities: ['note'],
    meaning:
      'A switchover, a drain, a roll or another procedure is running. Meanwhile a missing spare node or replica is a `note`, too.',
    page: 'operating/maintenance.md#if-a-command-is-interrupted',
    warns: { no: 'requested' },
    alerts: { no: 'requested' },
  },
  'unfinished-procedure': {
    finders: [findProcedures, findRollFailures],
    isLiveOnly: true,
    severities: ['attention'],
    meaning: 'A procedure has stopped half way. The problem has the command that ends it.',
    page: 'operating/maintenance.md#if-a-command-is-interrupted',
    warns: 'yes',
    alerts: { afterSeconds: 60, listUnknown: listIdleSubjects, listDeadlines: listMarkEnds },
  },
  'no-monitor': {
    finders: [findMissingMonitors],
    isLiveOnly: true,
    severities: ['attention'],
    meaning:
      'A service has no recurring monitor, so it counts as started after a crash. A promotable clone needs one for each role. `SAPStartSrv` needs none.',
    page: 'operating/health.md#accept-a-finding',
    warns: 'yes',
    alerts: { no: 'configuration' },
  },
  'unsafe-setting': {
    finders: [findUnsafeSettings],
    isLiveOnly: true,
    severities: ['attention'],
    meaning: 'The configuration has an [unsafe setting](#unsafe-settings).',
    page: 'concepts/safety.md#settings-that-give-up-a-promise',
    warns: 'yes',
    alerts: { no: 'configuration' },
  },
  'lost-redundancy': {
    finders: [findLostRedundancy],
    isSideEffect: true,
    severities: ['attention'],
    meaning:
      'A clone or bundle has no instance on a node that it may use. Only a replica that cannot start gives a warning.',
    page: 'operating/troubleshooting.md#bring-a-failed-service-back',
    warns: 'yes',
    alerts: {
      afterSeconds: 30,
      only: 'a replica that stays stopped after a failure',
      listUnknown: listUnmonitoredSubjects,
    },
  },
  'missing-copies': {
    finders: [findMissingCopies],
    isSideEffect: true,
    severities: ['attention'],
    meaning: 'An application has fewer copies than `copies=`, or a clone of a unit than its `clone-max`.',
    page: 'operating/own-application.md#run-several-copies',
    warns: 'yes',
    alerts: {
      afterSeconds: 120,
      only: 'a lack that no offline node and no standby explains',
      listUnknown: listIdleSubjects,
    },
  },
  'lost-connection': {
    finders: [findLostGateways],
    severities: ['attention'],
    meaning: '`ping` or `ethmonitor` reports that a node has lost a gateway or a link.',
    page: 'operating/recipes.md#follow-the-gateway',
    warns: 'yes',
    alerts: { afterSeconds: 60, listUnknown: listIdleSubjects },
  },
  'unfencing-failed': {
    finders: [findFailedUnfencings],
    severities: ['attention'],
    meaning: 'The unfencing of a node has failed.',
    page: 'operating/fencing.md#when-a-fencing-fails',
    warns: 'yes',
    alerts: { no: 'incident' },
  },
  'node-stalled': {
    finders: [findStalls],
    severities: ['attention'],
    meaning: 'A disk, the system log or the name service of a node does not answer.',
    page: 'operating/troubleshooting.md#gets-no-answer-from-the-disk',
    warns: 'yes',
    alerts: { afterSeconds: 120 },
  },
  'unverified-writes': {
    finders: [findUnverifiedWrites],
    severities: ['attention'],
    meaning:
      'The test of `verify-writes` gets no answer from a file system, or an error for which the cluster does not mount it again.',
    page: 'operating/shared-storage.md#when-the-volume-fails',
    warns: 'yes',
    alerts: { afterSeconds: 60, listUnknown: listUnmonitoredSubjects },
  },
  'node-unhealthy': {
    finders: [findUnhealthyNodes],
    severities: ['attention'],
    meaning: 'The health attributes of a node count against it.',
    page: 'operating/troubleshooting.md#why-does-it-not-run',
    warns: 'yes',
    alerts: { afterSeconds: 120, listUnknown: listIdleSubjects },
  },
  'node-certificate': {
    finders: [findExpiringCertificates],
    severities: ['attention', 'failed'],
    meaning:
      'The certificate for the connections to remote nodes expires within 30 days. It is `failed` when it has expired.',
    page: 'operating/remote-nodes.md#the-key',
    warns: 'yes',
    alerts: { afterSeconds: 60 },
  },
  'internal-error': {
    finders: [findInternalErrors],
    severities: ['attention', 'failed'],
    meaning: 'A node declines to be the DC after internal errors. It is `failed` if the cluster has no DC.',
    page: 'operating/troubleshooting.md#declines-to-be-the-dc-after-internal-errors',
    warns: 'yes',
    alerts: { afterSeconds: 30 },
  },
  'stalled-transition': {
    finders: [findStalledActions],
    severities: ['attention'],
    meaning: 'The next actions wait for each other, or for an action that cannot run.',
    page: 'operating/troubleshooting.md#why-does-it-not-run',
    warns: 'yes',
    alerts: { afterSeconds: 120 },
  },
  'failed-alert': {
    finders: [findFailedAlerts],
    isLiveOnly: true,
    severities: ['attention'],
    meaning:
      'The last run of an alert agent on a node has failed. That ends when a run or a test succeeds there, or the alert is changed.',
    page: 'operating/monitoring.md#alerts',
    warns: 'yes',
    alerts: { no: 'circular' },
  },
  'stopped-part': {
    finders: [findStoppedParts],
    isLiveOnly: true,
    isSideEffect: true,
    severities: ['attention'],
    meaning: 'An address, a gate or a watch has `target-role=Stopped`, although its service runs.',
    page: 'concepts/resources.md#a-service-and-its-parts',
    warns: 'yes',
    alerts: { no: 'requested' },
  },
  'bad-run': {
    finders: [findBadRuns],
    isLiveOnly: true,
    severities: ['attention'],
    meaning: 'The last run of a job has failed, was cut off or was missed. The next good run ends that.',
    page: 'operating/own-application.md#run-a-job',
    warns: 'yes',
    alerts: { afterSeconds: 0 },
  },
  'gate-not-open': {
    finders: [findClosedGates],
    isLiveOnly: true,
    severities: ['attention'],
    meaning:
      'The command `open` of a gate fails, so a pooler may still hold its clients back. The gate repeats it.',
    page: 'operating/postgresql-changes.md#a-pooler-that-waits',
    warns: 'yes',
    alerts: { afterSeconds: 30 },
  },
  'messages-stalled': {
    finders: [findStalledMessages],
    isLiveOnly: true,
    severities: ['failed'],
    meaning:
      'Corosync does not return the messages of a node to it. Only that node shows the problem, and sends the alert. With a long token or a quorum device, it waits longer than 30 s.',
    page: 'operating/troubleshooting.md#corosync-delivers-no-messages',
    warns: 'yes',
    alerts: { afterSeconds: MIN_STALL_SECONDS, listUnknown: listAllNodes },
  },
} as const;
