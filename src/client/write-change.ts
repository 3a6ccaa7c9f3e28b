/** Writes a change of the shell, the page or the API, with the steps that keep it from interrupting other services. */

import { applyPatchset } from '../core/cib/patchset/apply.ts';
import type { ClientRequest } from '../core/messages/client.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { type FirstPing, listFirstPings } from '../planning/outcomes/first-pings.ts';
import { listNewPings } from '../planning/outcomes/new-pings.ts';
import type { Admitted } from './admission.ts';
import { checkConfirmation } from './confirmation.ts';
import type { ProcedureClient } from './procedure.ts';
import { pause } from './procedure-runner.ts';
import { type ChangeReply, writeAfterStops } from './stop-before-deletion.ts';

const PINGS_TIMEOUT_MS = 30_000;
const POLL_MS = 100;

/** With stops, the write must be a patch. */
export async function writeChange(client: ProcedureClient, admitted: Admitted): Promise<ChangeReply> {
  const { write, stops } = admitted;
  if (write === undefined) return { ok: true };

  const pings = await findFirstPings(client, write);
  const reply = (await storePings(client, pings)) ?? (await writeAfterStops(client, write, stops));

  // After a lost connection the change may have arrived, and then needs the values.
  if (!reply.ok && reply.refusal !== 'not-connected' && reply.refusal !== 'timeout')
    for (const { node, name } of pings)
      await client.request({ kind: 'attribute', operation: 'delete', node, name });
  return checkConfirmation(client, admitted, reply);
}

async function findFirstPings(client: ProcedureClient, write: ClientRequest): Promise<readonly FirstPing[]> {
  const patchset = write.kind === 'cib' && write.operation === 'patch' ? write.input : undefined;
  if (patchset === undefined || listNewPings(undefined, patchset).length === 0) return [];

  const input = await client.readInput();
  const changed = applyPatchset(input.cib, patchset);
  return 'refusal' in changed ? [] : listFirstPings(input, changed);
}

/** Returns the failure, if any. The attribute manager replies before it has written a value, so this waits for the CIB. */
async function storePings(
  client: ProcedureClient,
  pings: readonly FirstPing[],
): Promise<ChangeReply | undefined> {
  if (pings.length === 0) return undefined;
  for (const ping of pings) {
    const reply = await client.request({ kind: 'attribute', operation: 'update', ...ping });
    if (!reply.ok) return reply;
  }

  const deadline = client.elapsedMs() + PINGS_TIMEOUT_MS;
  while (client.elapsedMs() < deadline && !client.isInterrupted()) {
    const { nodeByName } = readClusterStatus(await client.readInput());
    if (pings.every(({ node, name }) => nodeByName.get(node)?.attributes.has(name))) return undefined;
    await pause(client, POLL_MS);
  }
  const message =
    'the nodes have not got a first value for the new ping, so nothing was changed; repeat the command';
  return { ok: false, refusal: 'failed', message, isAborted: true };
}
