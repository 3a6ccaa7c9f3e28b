/** Rows of `problem-table.ts`: services and nodes that have failed, or wait. */

import { findFailures } from './failed-operations.ts';
import { findFailedReloads } from './failed-reloads.ts';
import { findFailedPowerOns } from './fencing-attempts.ts';
import { findHeldServices } from './held-services.ts';
import { findSchedulerCrash } from './internal-errors.ts';
import { findMissingNodes } from './missing-nodes.ts';
import { findDroppedChanges, findNodeProblems, findQuorumProblem } from './node-problems.ts';
import { findFencedFailures, findRetries, recommendHealing } from './retries.ts';
import { findIncompleteInstances, findServiceProblems, findUnwatchedServices } from './service-problems.ts';
import { findNotChecked, findNotServed, findNotServing, listUnansweredChecks } from './serving.ts';
import { findTicketProblems, listLeaseEnds } from './tickets.ts';
import { listIdleSubjects } from './unknown-subjects.ts';
import { findUnreachedAddresses } from './unreached-addresses.ts';

export const OUTAGE_KINDS = {
  'no-quorum': {
    finders: [findQuorumProblem],
    severities: ['failed'],
    meaning: 'The partition has no quorum.',
    page: 'operating/troubleshooting.md#partition-without-quorum',
    warns: 'yes',
    alerts: {
      afterSeconds: 30,
      only: 'a node that has started alone, if services wait',
      listUnknown: listIdleSubjects,
    },
  },
  'scheduler-crash': {
    finders: [findSchedulerCrash],
    isLiveOnly: true,
    severities: ['failed'],
    meaning: 'The last scheduler run of the DC has crashed, or has had no result in time. The DC repeats it.',
    page: 'operating/troubleshooting.md#the-scheduler-has-crashed',
    warns: 'yes',
    alerts: { afterSeconds: 0 },
  },
  'ticket-expired': {
    finders: [findTicketProblems],
    severities: ['failed'],
    meaning: 'A ticket is still granted after the end of its lease.',
    page: 'operating/two-sites.md#watch-the-sites',
    warns: 'yes',
    alerts: { afterSeconds: 60, listDeadlines: listLeaseEnds },
  },
  'ticket-nowhere': {
    finders: [findTicketProblems],
    severities: ['failed'],
    meaning: 'booth knows no site that has a ticket.',
    page: 'operating/two-sites.md#watch-the-sites',
    warns: 'yes',
    alerts: { afterSeconds: 300, listDeadlines: listLeaseEnds },
  },
  'ticket-standby': {
    finders: [findTicketProblems],
    severities: ['attention', 'failed'],
    meaning: 'A ticket is in standby. It is `failed` if the ticket is granted.',
    page: 'operating/two-sites.md#watch-the-sites',
    warns: { no: 'requested' },
    alerts: { no: 'requested' },
  },
  'ticket-elsewhere': {
    finders: [findTicketProblems],
    severities: ['note'],
    meaning: 'This site does not have a ticket, so its services wait here.',
    page: 'operating/two-sites.md#watch-the-sites',
    warns: { no: 'requested' },
    alerts: { no: 'requested' },
  },
  'no-primary': {
    finders: [findServiceProblems],
    severities: ['failed'],
    meaning: 'A promotable clone has no promoted instance.',
    page: 'operating/troubleshooting.md#why-does-it-not-run',
    warns: 'yes',
    alerts: { no: 'incident' },
  },
  unstable: {
    finders: [findServiceProblems],
    severities: ['failed'],
    meaning:
      'A service has failed again soon after a start, and has not run for a minute since. With a monitor interval above 50 s, that time is the interval plus 10 s.',
    page: 'operating/self-healing.md#a-service-that-keeps-dying',
    warns: 'yes',
    alerts: { no: 'incident' },
  },
  'not-serving': {
    finders: [findNotServing],
    isLiveOnly: true,
    severities: ['failed'],
    meaning:
      'A service runs, but its `check-url` has had three errors or silences in a row. Its state stays `running`.',
    page: 'operating/own-application.md#does-it-serve',
    warns: 'yes',
    alerts: { afterSeconds: 0, listUnknown: listUnansweredChecks },
  },
  'not-served-yet': {
    finders: [findNotServed],
    isLiveOnly: true,
    isSideEffect: true,
    severities: ['attention', 'note'],
    meaning:
      'A service runs, but its `check-url` has not passed since its start. It is a `note` while another instance serves in the same role. After the timeout of the start, it can become `not-serving`.',
    page: 'operating/own-application.md#does-it-serve',
    warns: 'yes',
    alerts: { no: 'passing' },
  },
  unreached: {
    finders: [findUnreachedAddresses],
    isLiveOnly: true,
    severities: ['attention'],
    meaning:
      'After a switchover or a drill, no other node has reached a port of an address. That ends when `crm cluster health`, a switchover or a drill reaches it, or when the tested node leaves the cluster.',
    page: 'operating/health.md#an-address-that-no-node-reaches',
    warns: 'yes',
    alerts: { afterSeconds: 30, listUnknown: listIdleSubjects },
  },
  'not-checked': {
    finders: [findNotChecked],
    isLiveOnly: true,
    severities: ['note'],
    meaning:
      "A service has a `check-url` that is not requested, as in maintenance, without a monitor, or on a remote node with Pacemaker's daemon.",
    page: 'operating/own-application.md#does-it-serve',
    warns: { no: 'passing' },
    alerts: { no: 'passing' },
  },
  'not-running': {
    finders: [findServiceProblems, findIncompleteInstances, findUnwatchedServices],
    severities: ['failed'],
    meaning: 'A service, a fence device or a member of a cloned group is down, or may be down.',
    page: 'operating/troubleshooting.md#why-does-it-not-run',
    warns: 'yes',
    alerts: {
      afterSeconds: 30,
      only: 'a service whose node has left during a maintenance; an outage after a fault has the alert of that fault',
      listUnknown: listIdleSubjects,
    },
  },
  retry: {
    finders: [findRetries],
    isLiveOnly: true,
    severities: ['attention'],
    meaning: 'A service is down, and [self-healing](../operating/self-healing.md) will try it again.',
    page: 'operating/self-healing.md#what-an-attempt-does',
    warns: { no: 'incident' },
    alerts: { no: 'incident' },
  },
  'no-retry': {
    finders: [findRetries],
    isLiveOnly: true,
    severities: ['attention'],
    meaning:
      'A service is down, and [self-healing](../operating/self-healing.md) does not try it again. The text has the reason.',
    page: 'operating/self-healing.md#which-resources-are-tried-again',
    warns: { no: 'incident' },
    alerts: { no: 'incident' },
  },
  'healing-disabled': {
    finders: [recommendHealing],
    isLiveOnly: true,
    severities: ['note'],
    meaning: 'Failures keep a resource down, and `self-heal` is not set.',
    page: 'operating/self-healing.md#which-resources-are-tried-again',
    warns: { no: 'configuration' },
    alerts: { no: 'configuration' },
  },
  'node-lost': {
    finders: [findNodeProblems],
    severities: ['failed'],
    meaning: 'A node must be fenced before its resources can start elsewhere.',
    page: 'operating/troubleshooting.md#a-node-is-unclean',
    warns: 'yes',
    alerts: { no: 'incident' },
  },
  'node-offline': {
    finders: [findNodeProblems, findMissingNodes],
    severities: ['attention'],
    meaning: 'A node is offline.',
    page: 'operating/troubleshooting.md#a-node-is-offline-pending-or-in-standby',
    warns: 'yes',
    alerts: {
      afterSeconds: 900,
      only: 'a node that has left cleanly and is not in standby, also while it is pending',
      endsWithJoin: true,
    },
  },
  'failure-standby': {
    finders: [findNodeProblems],
    severities: ['attention'],
    meaning: 'A node is in standby because of `on-fail=standby`, until a cleanup.',
    page: 'operating/troubleshooting.md#a-node-is-offline-pending-or-in-standby',
    warns: 'yes',
    alerts: { no: 'incident' },
  },
  'node-unreachable': {
    finders: [findNodeProblems],
    severities: ['attention', 'failed'],
    meaning:
      'This partition has no quorum, so the state of another node is unknown. A node that is being fenced is `failed`.',
    page: 'operating/troubleshooting.md#partition-without-quorum',
    warns: { no: 'incident' },
    alerts: { no: 'incident' },
  },
  'node-never-joined': {
    finders: [findNodeProblems],
    severities: ['failed', 'attention'],
    meaning:
      'A configured node has not been a member since the cluster started. It only needs attention while no DC is elected.',
    page: 'operating/troubleshooting.md#nodes-do-not-see-each-other',
    warns: { no: 'passing' },
    alerts: { no: 'incident' },
  },
  'node-storage': {
    finders: [findNodeProblems],
    severities: ['failed'],
    meaning: 'A node cannot save the configuration.',
    page: 'operating/troubleshooting.md#cannot-save-the-cib',
    warns: 'yes',
    alerts: { afterSeconds: 30 },
  },
  'multiply-active': {
    finders: [findHeldServices],
    isLiveOnly: true,
    severities: ['failed'],
    meaning: 'A service is active on several nodes, outside a live migration.',
    page: 'operating/troubleshooting.md#a-resource-is-disabled-blocked-or-unmanaged',
    warns: 'yes',
    alerts: { afterSeconds: 30, only: 'an unmanaged service', listUnknown: listIdleSubjects },
  },
  blocked: {
    finders: [findHeldServices],
    isLiveOnly: true,
    severities: ['failed'],
    meaning: 'A service runs, but the cluster would not recover it, as after a failed stop without fencing.',
    page: 'operating/troubleshooting.md#a-resource-is-disabled-blocked-or-unmanaged',
    warns: 'yes',
    alerts: { afterSeconds: 30, only: 'an unmanaged service', listUnknown: listIdleSubjects },
  },
  'broken-colocation': {
    finders: [findHeldServices],
    isLiveOnly: true,
    severities: ['failed'],
    meaning:
      'An unmanaged primitive is on another node than a resource that it must run with. Clones, bundles and guests are not checked.',
    page: 'operating/troubleshooting.md#a-resource-is-disabled-blocked-or-unmanaged',
    warns: 'yes',
    alerts: { afterSeconds: 30, only: 'an unmanaged service', listUnknown: listIdleSubjects },
  },
  'dropped-changes': {
    finders: [findDroppedChanges],
    severities: ['attention'],
    meaning:
      'Changes that a node accepted [without quorum](../concepts/safety.md#changes-without-quorum) were dropped.',
    page: 'concepts/safety.md#changes-without-quorum',
    warns: { no: 'incident' },
    alerts: { no: 'incident' },
  },
  'failed-operation': {
    finders: [findFailures],
    severities: ['attention', 'failed'],
    meaning: 'An operation has failed. It is `failed` while the resource is down because of it.',
    page: 'operating/troubleshooting.md#bring-a-failed-service-back',
    warns: { no: 'incident' },
    alerts: { no: 'incident' },
  },
  'failed-reload': {
    finders: [findFailedReloads],
    isLiveOnly: true,
    severities: ['attention'],
    meaning:
      'The `ExecReload=` of a unit has failed in `crm resource reload` or on the page. That ends when a reload or a start succeeds on that node.',
    page: 'operating/own-application.md#change-its-configuration',
    warns: 'yes',
    // The person who has typed the reload gets time for a correction. A hook that renews a certificate has nobody to read its error.
    alerts: { afterSeconds: 900 },
  },
  'fenced-failure': {
    finders: [findFencedFailures],
    severities: ['attention'],
    meaning: 'A failure has got a node fenced, and still counts there.',
    page: 'operating/self-healing.md#the-brake-on-fencing',
    warns: { no: 'incident' },
    alerts: { no: 'incident' },
  },
  'power-on-failed': {
    finders: [findFailedPowerOns],
    severities: ['attention'],
    meaning: 'A fencing has switched a node off, and its device has failed to switch it on again.',
    page: 'operating/fencing.md#a-host-stays-off',
    warns: 'yes',
    alerts: { afterSeconds: 30 },
  },
} as const;
