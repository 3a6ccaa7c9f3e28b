/** Bugs that break one numbered invariant each. */
import { type CodeBug, createBugs } from './code-bug.ts';

/** Bugs in a file of this folder, which a test in the same folder detects. */
const createIn =
  (folder: string) =>
  (file: string, test: string, changes: Parameters<typeof createBugs>[1]): readonly CodeBug[] =>
    createBugs({ file: `${folder}/${file}.ts`, test: `${folder}/${test}.test.ts` }, changes);

const [cluster, attributes, executor, cib] = [
  createIn('cluster'),
  createIn('daemons/attributes'),
  createIn('daemons/executor'),
  createIn('daemons/cib-manager'),
];

export const INVARIANT_BUGS = [
  ...cluster('election', 'invariants', {
    'uptime-grows-in-election': [
      'a candidate compares a vote with its present uptime',
      "  const credentials = state.kind === 'none' ? env.credentials : state.credentials;\n  const ownCandidate",
      '  const { credentials } = env;\n  const ownCandidate',
    ],
    'any-concession-counts': [
      'a concession to another candidate counts',
      ' || answer.owner !== env.self',
      '',
    ],
  }),
  ...cluster('process-group', 'invariants', {
    'greetings-not-awaited': [
      'a membership takes effect before the last greeting',
      'if (greeting === undefined) return;\n    greetings',
      'if (greeting === undefined) continue;\n    greetings',
    ],
    'old-greeting-counts': [
      'a greeting for an earlier ring counts',
      '      if (frame.ring !== turn.state.ring) break;\n',
      '',
    ],
    'quorum-of-one-process': [
      'a membership has quorum if one process has it',
      '.every(greeting => greeting.quorate)',
      '.some(greeting => greeting.quorate)',
    ],
    'missed-message-ignored': [
      'a process that missed a message continues in the membership',
      '(!isViewOutdated || greeting.previous === previous)',
      'true',
    ],
    'excluded-process-continues': [
      'an excluded process does not report itself as isolated',
      "    if (turn.state.phase === 'joined') isolate(turn, turn.state.ringMembers);\n",
      '',
    ],
    'own-message-twice': [
      'own messages arrive again after a lost connection',
      '{ pending: pending.slice(1) }',
      '{ pending }',
    ],
  }),
  ...attributes('attributes', 'invariants', {
    'reply-for-other-node': [
      'an update of another node answers a request',
      'if (from === turn.env.node.name) replyToRequest(turn, message.token, problem);',
      'replyToRequest(turn, message.token, problem);',
    ],
    'write-before-merge': [
      'attributes are written before the tables are merged',
      '  if (!state.peers.every(peer => state.syncedPeers.includes(peer))) return;\n',
      '',
    ],
    'saved-values-of-lost-node': [
      'saved attributes of a node that has left meanwhile stay',
      'isFirst ? listNodes(turn.state.table)',
      'isFirst ? []',
    ],
    'write-without-agreement': ['attributes are written without an agreed CIB', ' || !state.cibAgreed', ''],
    'overlapping-attribute-writes': [
      'attributes are written before the last write has a result',
      '  if (!state.pendingWrites.includes(request)) return;\n  const pendingWrites = state.pendingWrites.filter(id => id !== request);',
      '  const pendingWrites = [];',
    ],
  }),
  ...attributes('table', 'attributes', {
    'failure-counts-again': [
      'a failure counts each time that it is reported',
      '  if (recordedIds.includes(failureId)) return unchanged(table);\n',
      '',
    ],
  }),
  ...attributes('client-writes', 'invariants', {
    'client-write-from-all-nodes': [
      "each node sends the updates for a client's write",
      '  if (write.origin !== turn.env.node.name) return;\n',
      '',
    ],
  }),
  ...executor('queue', 'invariants', {
    'newest-action-first': [
      'the newest waiting action starts first',
      'waiting: [...queue.waiting, { action, queuedAt: turn.now }]',
      'waiting: [{ action, queuedAt: turn.now }, ...queue.waiting]',
    ],
    'queued-monitor-before-stop': [
      'a waiting monitor runs although the resource is to be stopped',
      '  setQueue(turn, name, { ...queue, waiting });\n  setRecurring',
      '  setRecurring',
    ],
  }),
  ...executor('run', 'invariants', {
    'interval-from-start': [
      'the interval counts from the start of a run',
      'nextAt: addDuration(turn.now, ',
      'nextAt: addDuration(startedAt, ',
    ],
    'timeout-like-error': [
      'a timeout after an error is not reported',
      'reported?.status === outcome.status && reported.exitStatus',
      'reported?.exitStatus',
    ],
    'kill-without-term': [
      'an agent gets SIGKILL at its timeout',
      "{ reason: 'timeout', signal: 'TERM' }",
      "{ reason: 'timeout', signal: 'KILL' }",
    ],
  }),
  ...executor('executor', 'invariants', {
    'earlier-results-released': [
      'an acknowledgement also releases earlier results',
      'result !== request.result',
      'result > request.result',
    ],
  }),
  ...executor('executor', 'alerts', {
    'exit-during-alert': [
      'the executor exits while an alert agent runs',
      '(hasAlerts(turn) && exitDeadline > turn.now)',
      'false',
    ],
  }),
  ...executor('result', 'invariants', {
    'newest-result-dropped': [
      'above the limit, the newest result is dropped',
      'slice(-MAX_UNACKNOWLEDGED)',
      'slice(0, MAX_UNACKNOWLEDGED)',
    ],
  }),
  ...cib('holders', 'invariants', {
    'one-disk-confirms': [
      'one disk is enough to confirm a change',
      'return hasMajority(holders, view.configuredNodes);',
      'return holders.length > 0;',
    ],
    'minority-confirms-early': [
      'without quorum, one disk is enough',
      'requiredPeers.every(',
      'requiredPeers.some(',
    ],
  }),
  ...cib('local-cib', 'invariants', {
    'parallel-stores': ['a store starts while another one runs', ' || storing !== undefined', ''],
    'tentative-store-counts': ['the store of a tentative term counts for a reply', ' && isCurrent)', ')'],
  }),
  ...cib('write', 'invariants', {
    'deferred-writes-reversed': [
      'deferred writes are applied in the opposite order',
      '[...turn.state.deferredWrites, ...received]',
      '[...received, ...turn.state.deferredWrites]',
    ],
  }),
  ...cib('batch', 'invariants', {
    'several-messages-in-flight': [
      'a write does not wait for the previous message',
      ' || isMessageInFlight(turn)',
      '',
    ],
  }),
  ...cib('term', 'invariants', {
    'tentative-term-dropped': [
      'a node drops its tentative term in a minority',
      'highestTerm > inherited.term',
      'false',
    ],
  }),
  ...cib('survivors', 'survivors', {
    'survivor-without-term': [
      'survivors confirm changes without a term of their own',
      'if (!view.quorate || view.hasMajority) return NO_NEED;',
      'return NO_NEED;',
    ],
    'term-before-fencing': [
      'both halves start a term before one has fenced the other',
      'targets.length > 0 && canFence',
      'false && canFence',
    ],
    'status-without-term': [
      'survivors start no term until a client makes a change',
      "lineage.term > 0 ? 'at-once' : 'for-change'",
      "'for-change'",
    ],
  }),
  ...cib('identity', 'identity', {
    'identity-ignored': [
      'the CIB of another cluster can win',
      'return cluster !== otherCluster;',
      'return false;',
    ],
    'identity-without-all-nodes': [
      'a part of the nodes creates the identity',
      'names.every(name => view.peers.includes(name))',
      'true',
    ],
    'split-keeps-identity': [
      'a node that runs alone after its removal keeps the identity',
      'if (isSplit || ',
      'if (',
    ],
  }),
  ...cib('winner', 'confirmation', {
    'confirmation-ignored': [
      'a majority with a restored disk outranks confirmed changes',
      '      Number(isComplete(left)) - Number(isComplete(right)) ||\n',
      '',
    ],
  }),
  ...cib('confirmation', 'confirmation', {
    'unconfirmed-change-recorded': [
      'a change on one disk is recorded as confirmed',
      '  if (!isSafe({ applied: 0, durable: agreed.lastPersistentWrite }, agreed, view)) return;\n',
      '',
    ],
  }),
];
