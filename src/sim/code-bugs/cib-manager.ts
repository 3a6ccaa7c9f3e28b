import { createBugs } from './code-bug.ts';

export const CIB_MANAGER_BUGS = [
  ...createBugs(
    { file: 'daemons/cib-manager/winner.ts', test: 'daemons/cib-manager/winner.test.ts' },
    {
      'term-ignored': [
        'the CIB of a minority can win by its version',
        '    leftRank.term - rightRank.term ||\n',
        '',
      ],
      'writes-ignored': [
        'of two CIBs of one term, the older one can win',
        '    leftRank.writes - rightRank.writes ||\n',
        '',
      ],
      'empty-cib-wins': [
        'nodes with empty disks can replace the configuration',
        '    Number(left.isConfigured) - Number(right.isConfigured) ||\n',
        '',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/cib-manager/term.ts', test: 'daemons/cib-manager/term.test.ts' },
    {
      'term-not-raised': [
        'a new majority does not start a term',
        'Math.max(highestTerm + 1, ...all.map(({ sentAt }) => sentAt))',
        'highestTerm',
      ],
      'term-final-at-once': [
        'a term counts before a majority has stored it',
        '  if (!isFinal) return;\n',
        '',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/cib-manager/agreement.ts', test: 'daemons/cib-manager/cib-manager.test.ts' },
    {
      'deferred-writes-lost': [
        'writes that arrive during a round are lost',
        '  applyWrites(turn, deferredWrites);\n',
        '',
      ],
      'patchset-not-verified': [
        'the result of a patchset from a peer is not verified',
        ' || fingerprintOf(result) !== agreement.fingerprint',
        '',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/cib-manager/write.ts', test: 'daemons/cib-manager/check-write.test.ts' },
    {
      'overtaken-write-not-validated': [
        'a write is not validated although another one has arrived before it',
        'write.validAt === formatPlace(turn)',
        'write.validAt !== undefined',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/cib-manager/local-cib.ts', test: 'daemons/cib-manager/cib-manager.test.ts' },
    {
      'last-write-not-stored': [
        'changes that arrive while the CIB is stored stay in memory',
        '{ storedUpTo: count });\n  storeCibIfNeeded(turn);\n',
        '{ storedUpTo: count });\n',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/cib-manager/progress.ts', test: 'daemons/cib-manager/cib-manager.test.ts' },
    {
      'progress-not-requested': [
        'a write is not answered if the peer that should report it is lost',
        "  turn.multicast({ kind: 'progress-request', round: agreed.round });\n",
        '',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/cib-manager/progress.ts', test: 'daemons/cib-manager/storage.test.ts' },
    {
      'full-disk-confirms': [
        'a write waits for a node whose disk is full',
        'durable < 0 ? undefined : findFailingPeers(progress)',
        'undefined',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/cib-manager/storage.ts', test: 'daemons/cib-manager/storage.test.ts' },
    {
      'full-disk-not-retried': [
        'a failed store is not repeated',
        '    if (turn.agreed !== undefined) startStore(turn, turn.agreed);\n',
        '',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/cib-manager/cib-manager.ts', test: 'daemons/cib-manager/cib-manager.test.ts' },
    {
      'batch-without-timer': ['a write waits for further ones without a limit', '    state.sendAt,\n', ''],
    },
  ),
  ...createBugs(
    { file: 'daemons/cib-manager/batch.ts', test: 'daemons/cib-manager/cib-manager.test.ts' },
    {
      'unsent-writes-lost': [
        'requests that do not fit into one message are never sent',
        'turn.state.unsent.slice(batch.length)',
        '[]',
      ],
    },
  ),
];
