/** The source of docs/reference/events.md. A kind without an entry does not compile. */
import type { Fact } from './event.ts';

/** Sentences in Markdown. Links are relative to docs/reference. */
export const EVENT_DESCRIPTIONS: Readonly<Record<Fact['kind'], string>> = {
  joined: 'A node has joined, or its `pacemakerd` has restarted.',
  left: 'A node has left cleanly.',
  lost: 'A host, its `pacemakerd` or the connection to a remote node was lost.',
  quorum: 'The partition has gained or lost the quorum.',
  request: 'A user has requested a cleanup, a refresh, a fencing or a shutdown.',
  configuration: 'The configuration has changed. The event has the user, the program and the difference.',
  attribute:
    'A transient attribute that the cluster acts on has changed, such as `standby` or a promotion score.',
  ticket: 'A ticket was granted, revoked or set to standby.',
  decision: 'The scheduler has planned new actions. The first 100 of a transition have their reasons.',
  input: "The DC has saved the scheduler's input for a transition.",
  result: 'An operation has ended. A probe or monitor with the expected result has no event.',
  check:
    'A service has given its `check-url` the first good answer after a start or a failure, or has ceased to.',
  slow: 'An operation has run for half of its timeout, or for 10 s and three times its last duration.',
  'near-miss': 'A monitor, probe or stop has failed, and is repeated before it counts.',
  output: 'The last 10 lines that a failed agent has printed.',
  fencing: 'A fencing or an unfencing has succeeded or failed.',
  settled: 'The scheduler has found nothing more to do.',
  healing:
    '[Self-healing](../operating/self-healing.md) has found a service down, has started it, or has given it up.',
  job: 'A run of a [job](../operating/own-application.md#run-a-job) has begun, has ended or was missed, or its next due time has changed.',
  weakness: 'A [weakness](#weaknesses) has begun or ended.',
  alert: 'The DC has sent the [alert](#alerts) for an incident.',
  'requested-state': 'A standby or a maintenance has begun, has got its [reminder](#alerts), or has ended.',
  pause: 'The `pacemakerd` of a node has stood still.',
  'self-fencing': 'A node is about to fence itself.',
  clock: 'The clock of a host was set.',
};
