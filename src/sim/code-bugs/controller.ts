import { createBugs } from './code-bug.ts';

export const CONTROLLER_BUGS = [
  ...createBugs(
    { file: 'daemons/controller/dc/joins.ts', test: 'daemons/controller/dc/joins.test.ts' },
    {
      'join-during-fencing': [
        'a node joins while it is being fenced',
        ' && !isBeingFenced(dcState, name)',
        '',
      ],
      'join-not-repeated': [
        'a node that missed the offer of the DC never joins',
        "  if (dcState.joins.get(from)?.phase !== 'refused') offerJoin(turn, [from]);\n",
        '',
      ],
      'join-without-timeout': [
        'a node that does not answer stops all transitions',
        'if (join.awaitedUntil > turn.env.now)',
        'if (join.awaitedUntil > 0)',
      ],
      'restart-renews-join-limit': [
        'a node in a crash loop is never fenced',
        'if (!joinLimits.has(name)) ',
        '',
      ],
      'old-failures-not-counted': [
        'failures without a DC are not counted',
        '  countRecordedFailures(turn, from);\n',
        '',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/controller/dc/results.ts', test: 'daemons/controller/dc/results.test.ts' },
    {
      'other-run-counts': [
        'results for the previous DC complete actions of the present one',
        "  if (key.run !== dcState?.run) return 'was ordered by another DC';\n",
        '',
      ],
      'other-transition-counts': [
        'acknowledgements of old transitions complete new actions',
        '  if (key.run !== dcState.run || key.transition !== dcState.activeTransition.graph.id) return;\n',
        '',
      ],
      'actions-without-timeout': [
        'an action without a result blocks the transition',
        '    completeAction(turn, id, { failed: true });\n    requestTransition(turn, reason);\n  }\n}',
        '  }\n}',
      ],
      'lost-node-awaited': [
        'actions on a lost node stay pending',
        '    completeAction(turn, action.id, { failed: true });\n',
        '',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/controller/dc/transitions.ts', test: 'daemons/controller/controller.test.ts' },
    {
      'no-follow-up': [
        'no scheduler run follows a transition',
        "else if (verdict !== 'terminated' && hasRunActions(activeTransition)) requestFollowUp(turn);",
        '',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/controller/dc/transitions.ts', test: 'daemons/controller/dc/transitions.test.ts' },
    {
      'recheck-never': [
        'time-based rules and failure-timeout have no effect until something else changes',
        'const isRecheckDue = recheckAt !== undefined && recheckAt <= turn.env.now;',
        'const isRecheckDue = false;',
      ],
      'shutdown-before-record': [
        'a node is told to exit before the CIB has its shutdown',
        'if (ready) sendShutdownOrders(turn);',
        'sendShutdownOrders(turn);',
      ],
      'requested-transition-dropped': [
        'a transition starts although its input is out of date',
        '  if (dcState.transitionRequest !== undefined) return;\n',
        '',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/controller/dc/fencing.ts', test: 'daemons/controller/dc/fencing.test.ts' },
    {
      'fencer-without-timeout': [
        'a fencing without an answer blocks the recovery',
        "    handleFencingOutcome(turn, { kind: 'fence-outcome', request, target, ...failure });\n",
        '',
      ],
      'new-incarnation-wiped': [
        'the history of a node that has rejoined after its fencing is deleted',
        'incarnation !== findLastIncarnation(turn.state, target)',
        'false',
      ],
      'earlier-boot-fenced': [
        'a rebooted node stops when the result of its fencing arrives',
        'if (isSameBoot(incarnation, turn.env.host.incarnation)) ',
        '',
      ],
      'endless-fencing': [
        'failed fencing is repeated without a limit',
        'failureCount >= turn.state.options.maxFencingAttempts',
        'failureCount < 0',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/controller/dc/fail-counts.ts', test: 'daemons/controller/controller.test.ts' },
    {
      'failures-counted-again': [
        'each DC counts old failures again',
        'failureId: resultIdentity(record)',
        'failureId: resultIdentity(record) + turn.env.now',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/controller/node/history-writes.ts', test: 'daemons/controller/node/orders.test.ts' },
    {
      'results-not-acknowledged': [
        'results are never acknowledged if their first write fails',
        '    unsavedResults: [...turn.state.local.unsavedResults, ...results],\n',
        '',
      ],
      'history-not-rewritten': [
        'a history that could not be written is not written later',
        '    rewriteAt: addDuration(turn.env.now, RETRY_DELAY),\n',
        '',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/controller/node/results.ts', test: 'daemons/controller/controller.test.ts' },
    {
      'older-result-last': [
        'the record of a running operation is replaced by that of an earlier one',
        'call > action.call',
        'call < action.call',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/controller/node/waiting-orders.ts', test: 'daemons/controller/node/orders.test.ts' },
    {
      'orders-of-old-dc': [
        'waiting orders of a former DC are carried out',
        'withdrawRecord(turn, waitingOrder);\n  updateLocal(turn, { waitingOrders: [] });\n',
        'withdrawRecord(turn, waitingOrder);\n',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/controller/controller.ts', test: 'daemons/controller/node/orders.test.ts' },
    {
      'orders-of-any-node': [
        'a node obeys every DC',
        'if (from === turn.state.dc) routeOrder',
        'if (from !== undefined) routeOrder',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/controller/node/shutdown.ts', test: 'daemons/controller/node/shutdown.test.ts' },
    {
      'services-left-running': [
        'a node without a DC stops while its services run',
        "'none' && !isAnyResourceActive(turn)",
        "'none'",
      ],
    },
  ),
  ...createBugs(
    {
      file: 'daemons/controller/node/executor-check.ts',
      test: 'daemons/controller/node/executor-check.test.ts',
    },
    {
      'executor-not-checked': [
        'a hanging executor is not killed',
        "    turn.effects.push({ kind: 'kill-executor' });\n",
        '',
      ],
    },
  ),
  ...createBugs(
    { file: 'transition/active-transition.ts', test: 'transition/active-transition.test.ts' },
    {
      'failed-input-fires': [
        'actions start although an earlier one failed',
        '  phases[position] === PHASE.confirmed ||\n',
        '  phases[position] === PHASE.confirmed ||\n  phases[position] === PHASE.failed ||\n',
      ],
      'abort-ignored': [
        'an aborted transition starts further actions',
        'synapse.priority < abortPriority || ',
        '',
      ],
      'batch-limit-ignored': [
        'batch-limit has no effect',
        'const isLimited = batch > 0',
        'const isLimited = batch < 0',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/controller/dc/node-states.ts', test: 'daemons/controller/dc/node-states.test.ts' },
    {
      'restart-is-loss': [
        'an upgrade of pacemakerd gets its node fenced',
        'if (recorded !== undefined && isInGracePeriod && !isDown) return undefined;',
        '',
      ],
      'endless-restart': [
        'a node whose pacemakerd never returns stays online',
        '(view.graceEnds.get(name) ?? turn.env.now) > turn.env.now',
        'true',
      ],
      'unjoined-node-is-down': [
        'resources of a lost node that has never joined count as stopped',
        'if (nodeState === undefined || hasNeverJoined(nodeState)) return',
        'if (nodeState === undefined) return',
      ],
      'fenced-member-online': [
        'a fenced node gets resources until the membership changes',
        'if (fencing !== undefined)',
        'if (fencing !== undefined && !view.members.has(name))',
      ],
      'shutdown-is-loss': [
        'a node that was shut down gets fenced',
        "expected: isShuttingDown ? 'down' : 'member'",
        "expected: 'member'",
      ],
      'attributes-outlive-node': [
        'transient attributes of a node that was shut down stay',
        "!view.peers.has(name) && attribute(nodeState, 'expected') === 'down'",
        'false',
      ],
      'fenced-history-stays': [
        'resources of a fenced node count as active',
        "    writeClusterState(turn, { operation: 'delete', xpath: xpathOfLrm(id) });\n",
        '',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/controller/dc/dispatch.ts', test: 'daemons/controller/dc/dispatch.test.ts' },
    {
      'start-delay-not-awaited': [
        'an action with a start delay counts as failed before it has ended',
        'milliseconds(timeout + startDelay + clusterDelay)',
        'milliseconds(timeout + clusterDelay)',
      ],
      'cluster-delay-in-seconds': [
        'a lost result is noticed a thousand times too late',
        "(setting[2] === 'ms' ? 1 : 1000)",
        '1000',
      ],
      'shutdown-of-lost-node': [
        'a transition waits for the shutdown of a node that has left',
        'if (!turn.state.view.peers.has(node)) {',
        'if (node === undefined) {',
      ],
      'history-of-lost-node': [
        'the history of a resource on a lost node is never deleted',
        "  writeClusterState(turn, { operation: 'delete', xpath: xpathOfResource(action.node.uuid, resource) });\n",
        '',
      ],
    },
  ),
  ...createBugs(
    { file: 'messages/controller-codec.ts', test: 'messages/peer-codec.test.ts' },
    {
      'damaged-join-answer': [
        'a node stops if the answer to its join is damaged',
        "      if (answer !== 'true' && answer !== 'false') return undefined;\n",
        '',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/controller/dc-election.ts', test: 'daemons/controller/dc-election.test.ts' },
    {
      'outdated-offer': [
        'a candidate joins a former DC, and the election does not end',
        "turn.state.election.kind === 'voting'",
        'false',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/controller/dc/limits.ts', test: 'daemons/controller/dc/unplanned-stops.test.ts' },
    {
      'start-during-stop': [
        'a new DC starts resources during a stop that the previous DC has ordered',
        'state.dcState?.delayedActions.has(action.id) === true',
        'false',
      ],
    },
  ),
  ...createBugs(
    {
      file: 'daemons/controller/node/waiting-orders.ts',
      test: 'daemons/controller/node/write-ahead.test.ts',
    },
    {
      'start-before-record': ['a start runs before its record is confirmed', '!record.isConfirmed || ', ''],
      'start-without-record': [
        'a start runs although its record was deleted',
        '!hasRecord(turn, order)',
        'false',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/controller/dc/results.ts', test: 'daemons/controller/dc/fail-counts.test.ts' },
    {
      'fail-count-not-awaited': [
        'the scheduler runs before the CIB has the count of a failure',
        'awaitFailCount(turn, node);',
        'return;',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/controller/controller.ts', test: 'daemons/controller/node/burst.test.ts' },
    {
      'probe-never-pending': ['the CIB does not show a slow probe', 'endBurstIfDue(turn);', ''],
    },
  ),
];
