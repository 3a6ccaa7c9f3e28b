/** The source of docs/reference/problems.md. A kind without an entry does not compile. */
import type { Problem } from './problems.ts';

export interface ProblemDescription {
  /** The usual one first. The meaning names the condition for each other one. */
  readonly severities: readonly Problem['severity'][];
  /** Sentences in Markdown. Links are relative to docs/reference. */
  readonly meaning: string;
}

export const PROBLEM_DESCRIPTIONS: Readonly<Record<Problem['kind'], ProblemDescription>> = {
  blocked: {
    severities: ['failed'],
    meaning: 'A service runs, but the cluster would not recover it, as after a failed stop without fencing.',
  },
  'broken-colocation': {
    severities: ['failed'],
    meaning:
      'An unmanaged primitive is on another node than a resource that it must run with. Clones, bundles and guests are not checked.',
  },
  'database-copy': {
    severities: ['attention', 'failed', 'note'],
    meaning:
      'A copy of PostgreSQL lags, waits, is being repaired, or cannot archive its WAL. Waiting commits and conflicting copies are `failed`. A folder that a repair has kept is a `note`. `crm_mon -s` also warns if the agent cannot do its work.',
  },
  'dropped-changes': {
    severities: ['attention'],
    meaning:
      'Changes that a node accepted [without quorum](../concepts/safety.md#changes-without-quorum) were dropped.',
  },
  'failed-operation': {
    severities: ['attention', 'failed'],
    meaning: 'An operation has failed. It is `failed` while the resource is down because of it.',
  },
  'failure-standby': {
    severities: ['attention'],
    meaning: 'A node is in standby because of `on-fail=standby`, until a cleanup.',
  },
  'fenced-failure': {
    severities: ['attention'],
    meaning: 'A failure has got a node fenced, and still counts there.',
  },
  'fencing-disabled': { severities: ['attention'], meaning: 'Fencing is disabled.' },
  'healing-disabled': {
    severities: ['note'],
    meaning: 'Failures keep a resource down, and `self-heal` is not set.',
  },
  'internal-error': {
    severities: ['attention', 'failed'],
    meaning: 'A node declines to be the DC after internal errors. It is `failed` if the cluster has no DC.',
  },
  'last-resort': {
    severities: ['attention'],
    meaning:
      'After [the next failure](#the-next-failure), a service could only start on a node where its last start has failed.',
  },
  'lost-carrier': {
    severities: ['attention', 'failed'],
    meaning: 'A node has no carrier for a watched address. It is `failed` on the node that has the address.',
  },
  'lost-connection': {
    severities: ['attention'],
    meaning: '`ping` or `ethmonitor` reports that a node has lost a gateway or a link.',
  },
  'lost-redundancy': {
    severities: ['attention'],
    meaning:
      'A clone or bundle has no instance on a node that it may use. `crm_mon -s` warns of a replica that cannot start.',
  },
  maintenance: { severities: ['attention'], meaning: 'The cluster is in maintenance mode.' },
  'missing-vote': {
    severities: ['attention', 'failed'],
    meaning:
      'A node lacks the vote of the quorum device. It is `failed` if the loss of one more node would cost the quorum.',
  },
  'move-constraint': { severities: ['note'], meaning: 'A constraint remains from a move or a ban.' },
  'multiply-active': {
    severities: ['failed'],
    meaning: 'A service is active on several nodes, outside a live migration.',
  },
  'no-failover': {
    severities: ['attention'],
    meaning: 'A service would stay down after [the next failure](#the-next-failure).',
  },
  'no-fence-device': { severities: ['failed'], meaning: 'Fencing is enabled, but no device is configured.' },
  'no-monitor': {
    severities: ['attention'],
    meaning:
      'A service has no recurring monitor, so it counts as started after a crash. A promotable clone needs one for each role. `SAPStartSrv` needs none.',
  },
  'no-primary': { severities: ['failed'], meaning: 'A promotable clone has no promoted instance.' },
  'no-quorum': { severities: ['failed'], meaning: 'The partition has no quorum.' },
  'no-retry': {
    severities: ['attention'],
    meaning:
      'A service is down, and [self-healing](../operating/self-healing.md) does not try it again. The text has the reason.',
  },
  'node-certificate': {
    severities: ['attention', 'failed'],
    meaning:
      'The certificate for the connections to remote nodes expires within 30 days. It is `failed` when it has expired.',
  },
  'node-check': {
    severities: ['attention', 'note'],
    meaning: '[The check of a node](requirements.md) has a finding about the host.',
  },
  'node-ignores-options': {
    severities: ['note'],
    meaning: "The daemon of a remote node is Pacemaker's, which ignores options such as `verify-stop`.",
  },
  'node-lost': {
    severities: ['failed'],
    meaning: 'A node must be fenced before its resources can start elsewhere.',
  },
  'node-never-joined': {
    severities: ['failed', 'attention'],
    meaning:
      'A configured node has not been a member since the cluster started. It only needs attention while no DC is elected.',
  },
  'node-offline': {
    severities: ['attention'],
    meaning: 'A node is offline. `crm_mon -s` warns of it, as in Pacemaker.',
  },
  'node-stalled': {
    severities: ['attention'],
    meaning: 'A disk, the system log or the name service of a node does not answer.',
  },
  'node-storage': { severities: ['failed'], meaning: 'A node cannot save the configuration.' },
  'node-unchecked': {
    severities: ['attention', 'note'],
    meaning: 'The last check of a node is too old. A node that was never checked is a `note`.',
  },
  'node-unfenceable': {
    severities: ['failed'],
    meaning:
      'No watchdog and no device can fence a node. Only the CIB counts: a device without a list of hosts counts for all nodes.',
  },
  'node-unhealthy': {
    severities: ['attention'],
    meaning: 'The health attributes of a node count against it.',
  },
  'node-unreachable': {
    severities: ['attention', 'failed'],
    meaning:
      'This partition has no quorum, so the state of another node is unknown. A node that is being fenced is `failed`.',
  },
  'not-checked': {
    severities: ['note'],
    meaning:
      'A service has a `check-url` that is not requested, as in maintenance, without a monitor, or on a node with an older release.',
  },
  'not-running': {
    severities: ['failed'],
    meaning: 'A service, a fence device or a member of a cloned group is down, or may be down.',
  },
  'not-serving': {
    severities: ['failed'],
    meaning:
      'A service runs, but its `check-url` has had three errors or silences in a row. Its state stays `running`.',
  },
  'replica-not-ready': {
    severities: ['attention', 'failed', 'note'],
    meaning:
      'A replica has no positive promotion score. It is `failed` if no other replica can take over, and a `note` just after its start. If it must never be the primary, ban that role from its node. Streaming standbys of `pgsql` and workers of `SAPHanaController` are exempt.',
  },
  retry: {
    severities: ['attention'],
    meaning: 'A service is down, and [self-healing](../operating/self-healing.md) will try it again.',
  },
  'running-procedure': {
    severities: ['note'],
    meaning:
      'A switchover, a drain, a roll or another procedure is running. Meanwhile a missing spare node or replica is a `note`, too.',
  },
  'service-check': {
    severities: ['attention', 'note'],
    meaning: '[The check of a node](requirements.md) has a finding about a service.',
  },
  'stalled-transition': {
    severities: ['attention'],
    meaning: 'The next actions wait for each other, or for an action that cannot run.',
  },
  'ticket-elsewhere': {
    severities: ['note'],
    meaning: 'This site does not have a ticket, so its services wait here.',
  },
  'ticket-expired': {
    severities: ['failed'],
    meaning: 'A ticket is still granted after the end of its lease.',
  },
  'ticket-nowhere': { severities: ['failed'], meaning: 'booth knows no site that has a ticket.' },
  'ticket-standby': {
    severities: ['attention', 'failed'],
    meaning: 'A ticket is in standby. It is `failed` if the ticket is granted.',
  },
  unchecked: {
    severities: ['note', 'attention'],
    meaning:
      'The rehearsal of [the next failure](#the-next-failure) has no result yet. It needs attention if the rehearsal has failed.',
  },
  'unfencing-failed': { severities: ['attention'], meaning: 'The unfencing of a node has failed.' },
  'unfinished-procedure': {
    severities: ['attention'],
    meaning: 'A procedure has stopped half way. The problem has the command that ends it.',
  },
  'unsafe-setting': {
    severities: ['attention'],
    meaning: 'The configuration has an [unsafe setting](#unsafe-settings).',
  },
  unstable: {
    severities: ['failed'],
    meaning:
      'A service has failed again soon after a start, and has not run for a minute since. With a monitor interval above 50 s, that time is the interval plus 10 s.',
  },
  'unverified-stop': {
    severities: ['note'],
    meaning:
      '`verify-stop` finds no process, address or mount of an active service, so it cannot verify the stop.',
  },
};
