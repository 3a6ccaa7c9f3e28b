/** Bugs that each break one numbered invariant of the controller or of the saved status. */
import { createBugs } from './code-bug.ts';

export const CONTROLLER_INVARIANT_BUGS = [
  ...createBugs(
    { file: 'daemons/controller/dc-election.ts', test: 'daemons/controller/dc-election.test.ts' },
    {
      'second-dc-accepted': [
        'a DC joins a second DC without an election',
        'dc !== undefined && dc !== from',
        'false',
      ],
      'deadtime-ignored': [
        'a starting node votes before all nodes are there',
        'isComplete && hasNobodyDc',
        'hasNobodyDc',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/controller/dc/transitions.ts', test: 'daemons/controller/dc/transitions.test.ts' },
    {
      'unagreed-input': ['the scheduler runs on a CIB without an agreement', '!cibAgreed || ', ''],
      'unconfirmed-node-states': [
        'the scheduler runs before the node states are confirmed',
        ' || isWriting(pendingWrites)',
        '',
      ],
      'outdated-node-states': [
        'the scheduler runs before the CIB has the membership',
        '!haveWritten && ',
        '',
      ],
      'join-not-awaited': ['the scheduler runs while a peer is joining', ' && !isAnyNodeJoining', ''],
      'overlapping-transitions': [
        'the scheduler runs while short actions are running',
        'activeTransition && findEarlyRun(dcState, activeTransition, turn.env.now)',
        "activeTransition?.completion === 'restart' ? 'change' : undefined",
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/controller/dc/limits.ts', test: 'daemons/controller/dc/limits.test.ts' },
    {
      'failure-cleared-before-stop': [
        'a failure is cleared while its recovery waits',
        'return !followsStop(activeTransition, action);',
        'return true;',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/controller/dc/limits.ts', test: 'daemons/controller/dc/transitions.test.ts' },
    {
      'action-while-joining': ['actions start while a peer is joining', 'if (!ready) return false;', ''],
      'action-on-unjoined-node': [
        'a node gets orders before it has joined',
        ' || !hasJoined(state, node)',
        '',
      ],
      'start-beside-lost-node': [
        'a minority starts a resource that may be active on a lost node',
        'mayBeActiveElsewhere(state, action) || ',
        '',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/controller/dc/cib-changes.ts', test: 'daemons/controller/dc/cib-changes.test.ts' },
    {
      'failure-handled-twice': [
        'both entries of a failure count as a result',
        'if (identities.has(identity)) continue;',
        '',
      ],
    },
  ),
  ...createBugs(
    {
      file: 'daemons/controller/node/reconciliation.ts',
      test: 'daemons/controller/node/reconciliation.test.ts',
    },
    {
      'lost-operation-stays': [
        'an operation whose result is lost stays pending',
        'resourceRecords.some(isLost)',
        'false',
      ],
      'result-recorded-again': [
        'a restart records the last results again',
        'isRecorded(history, result)',
        'false',
      ],
      'lock-lost': ['a reboot ends the shutdown locks', 'if (lock !== undefined) continue;', ''],
      'dropped-monitor-stays': [
        'a monitor that does not run is never ordered again',
        'withoutRecords(history, resource, isDropped)',
        'history',
      ],
      'running-operation-unrecorded': [
        'a running operation has no record after a restart',
        'if (!hasRecord) recordPending(turn, action);',
        '',
      ],
    },
  ),
  ...createBugs(
    {
      file: 'daemons/controller/node/history-writes.ts',
      test: 'daemons/controller/node/reconciliation.test.ts',
    },
    {
      'result-acknowledged-early': [
        'the executor drops a result before the CIB has it',
        '  const xpath = xpathOfResource(id, resource);',
        '  const xpath = xpathOfResource(id, resource);\n  acknowledgeResults(turn, results);',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/controller/node/join.ts', test: 'daemons/controller/node/reconciliation.test.ts' },
    {
      'join-before-history': [
        'a node confirms its join before the CIB has its history',
        "return ![...pendingWrites.values()].some(({ kind }) => kind === 'history');",
        'return true;',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/controller/node/join.ts', test: 'daemons/controller/restart.test.ts' },
    {
      'executor-loss-unnoticed': [
        'a node without an executor stays online',
        "join.phase === 'joined' && local.executor !== 'ready'",
        'false',
      ],
      'join-without-executor': [
        'a node joins without its executor',
        "!cibAgreed || local.executor !== 'ready'",
        '!cibAgreed',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/controller/node/write-ahead.ts', test: 'daemons/controller/node/write-ahead.test.ts' },
    {
      'record-during-operation': [
        'a start is recorded during another operation',
        'isOperationRunning(turn.state.local, order.resource.id)',
        'false',
      ],
      'replaced-record-lost': [
        'a withdrawn promotion deletes the record of the start',
        'record.replaced === undefined',
        'true',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/cib-manager/saved-status.ts', test: 'daemons/cib-manager/saved-status.test.ts' },
    {
      'peer-saved-as-down': [
        'a node that is joining is saved as stopped',
        " || peers.includes(uname ?? '')",
        '',
      ],
      'unstored-change-ranked': [
        'a restarted node ranks with a change that it has lost',
        "attribute(saved, 'base') === formatBase(cib, lineage)",
        'true',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/executor/active-resources.ts', test: 'daemons/executor/interrupted-actions.test.ts' },
    {
      'interrupted-start-probed': [
        'a probe counts after an interrupted start',
        'unfinished === undefined || !isClusterService',
        'true || !isClusterService',
      ],
    },
  ),
];
