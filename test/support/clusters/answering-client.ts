/** A client whose replies a test states. */

import assert from 'node:assert/strict';
import type { ProcedureClient } from '../../../src/client/procedure.ts';
import { instant } from '../../../src/core/base/time.ts';
import type { ClientReply, ClientRequest } from '../../../src/core/messages/client.ts';
import { applyChange, createWrite } from '../../../src/planning/change.ts';
import { startOnPaper } from './paper-cluster.ts';

export const now = instant(Date.UTC(2026, 0, 1));
export const { cib } = startOnPaper(
  `node 1: a\nproperty fencing-enabled=false\n${['disk', 'ip', 'db'].map(id => `primitive ${id} ocf:pacemaker:Dummy\n`).join('')}`,
  now,
);
const deleted = applyChange(cib, { steps: [{ verb: 'delete', subject: 'disk' }] }, now).cib;
export const WRITE = createWrite(cib, deleted) ?? assert.fail('no change');
export const OK = { ok: true } as const;
export const refuse = (refusal: 'denied' | 'old-data' | 'not-connected') =>
  ({ ok: false, refusal, message: refusal }) as const;

/** After these replies, each request succeeds. The CIB does not change. */
export function createClient(...replies: ClientReply[]) {
  const writes: ClientRequest[] = [];
  const client: ProcedureClient = {
    readInput: async () => ({ cib, now }),
    request: async request => {
      if (request.kind === 'controller') return OK;
      if (request.operation !== 'query') writes.push(request);
      return replies.shift() ?? OK;
    },
    sleep: async () => undefined,
    elapsedMs: () => 0,
    report: () => undefined,
    isInterrupted: () => false,
  };
  return { client, writes };
}
