import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readCopyState } from './states.ts';

/** The agents of running clusters publish these texts, so they are written out. */
const RELEASED_STATES = {
  primary: {},
  'primary: commits wait for a standby': { hasWaitingCommits: true },
  'primary: the disk of its WAL does not answer': { isWalStalled: true },
  'synchronous standby': { isStandby: true, isStreaming: true },
  'standby: not connected to n1; an earlier repair has failed': { isStandby: true, hasFailedRepair: true },
  'standby: not connected to n1 at 10.0.0.1: this host lacks the password for the replication': {
    isStandby: true,
    lacksPassword: true,
  },
  'waiting: n2 lacks commits that were confirmed on n1; its server accepts no connections': {
    lacksServer: true,
    newerCopy: 'n1',
  },
  'waiting: n1 was restored or promoted by hand': { isManualConflict: true },
  'conflict: it has recovery.signal from a restore by hand': { isManualConflict: true },
  'hindered: the socket was closed by handler 3': {},
};

for (const [state, expected] of Object.entries(RELEASED_STATES))
  test(`reads the fields of "${state}"`, () => {
    const { condition: _condition, details: _details, ...fields } = readCopyState(state);
    assert.deepEqual(Object.fromEntries(Object.entries(fields).filter(([, value]) => value)), expected);
  });
