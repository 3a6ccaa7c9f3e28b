/** Writes a change that deletes running resources: whole, or not at all. See `planning/base/deletion-stops.ts`. */
import { formatList } from '../core/base/text.ts';
import { TRIAL } from '../core/cib/call.ts';
import { addDeletionRequest, type DeletionRequest } from '../core/cib/deletion-request.ts';
import { applyPatchset, requireConfiguration } from '../core/cib/patchset/apply.ts';
import { createPatchset } from '../core/cib/patchset/create.ts';
import type { ClientReply, ClientRequest } from '../core/messages/client.ts';
import type { ScheduleInput } from '../core/scheduler/schedule.ts';
import { element, type XmlElement } from '../core/xml/element.ts';
import {
  type Deletion,
  type DeletionAction,
  decideDeletion,
  giveDeletionBack,
  isCommitted,
  mergeDeletion,
} from '../planning/procedures/deletion.ts';
import { describeFailedWrite, type ProcedureClient, performWrite } from './procedure.ts';
import { runSteps } from './procedure-runner.ts';

type CibRequest = Extract<ClientRequest, { readonly kind: 'cib' }>;

/** With `isAborted`, the message is complete, and not that of the CIB manager. */
export type ChangeRefusal = Extract<ClientReply, { readonly ok: false }> & { readonly isAborted?: true };
export type ChangeReply = Extract<ClientReply, { readonly ok: true }> | ChangeRefusal;

export const describeRefusal = (reply: ChangeRefusal): string =>
  reply.isAborted ? reply.message : describeFailedWrite(reply);

const compare = (from: XmlElement, to: XmlElement): XmlElement =>
  createPatchset(from, to, { withoutVersions: true }) ?? element('diff');

/** With stops, the write must be a patch. */
export async function writeAfterStops(
  client: ProcedureClient,
  write: ClientRequest,
  stops: DeletionRequest | undefined,
): Promise<ChangeReply> {
  if (stops === undefined || write.kind !== 'cib' || write.input === undefined) return client.request(write);
  const tryPatchsets = (...patchsets: readonly XmlElement[]): Promise<ClientReply> =>
    client.request({ ...write, operation: 'query', noChildren: true, input: element(TRIAL, {}, patchsets) });
  const { cib: before } = await client.readInput();
  const after = applyPatchset(before, write.input);
  if ('refusal' in after) return after;
  const verdict = await tryPatchsets(write.input);
  if (!verdict.ok) return verdict;
  const deletion = { before, after, stops };
  const stopping = addDeletionRequest(before, stops);
  const steps = await tryPatchsets(
    compare(before, stopping),
    compare(stopping, mergeDeletion(stopping, deletion) ?? after),
  );
  const isDenied = !steps.ok && steps.refusal === 'denied';
  if (!isDenied || stops.shielded.length === 0) return runDeletion(client, write, deletion);
  // A single stop needs no order.
  if (stops.stopped.length + stops.affected.length === 1) return client.request(write);
  const message = `the stop of ${formatList(stops.stopped)} would interrupt ${formatList(stops.shielded)}; to avoid that, the deletion needs the permission to change their meta attributes. Nothing was deleted; delete one resource at a time, the last one first`;
  return { ok: false, refusal: 'denied', message, isAborted: true };
}

async function runDeletion(
  client: ProcedureClient,
  write: CibRequest,
  deletion: Deletion,
): Promise<ChangeReply> {
  let success: ClientReply | undefined;
  const commit = async (request: ClientRequest): Promise<ClientReply> => {
    const reply = await client.request(request);
    if (reply.ok) success = reply;
    return reply;
  };
  const { outcome, lines } = await runSteps<ScheduleInput, DeletionAction>(client, {
    observe: async past => {
      const input = await client.readInput();
      if (isCommitted(input.cib, deletion, past)) success ??= { ok: true };
      return input;
    },
    decide: (input, past) => decideDeletion(input, deletion, past),
    giveBack: (input, past) => giveDeletionBack(input, deletion, past),
    perform: action => {
      if (action.kind === 'write') return performWrite(client, action);
      const request = { ...write, input: requireConfiguration(compare(action.from, action.to), action.from) };
      return performWrite(action.kind === 'commit' ? { ...client, request: commit } : client, { request });
    },
    advice: `Unless the change has arrived, the cluster starts ${formatList(deletion.stops.stopped)} again by itself`,
  });
  const message = [...lines, ...(outcome === 'refused' ? ['Nothing was deleted'] : [])].join('. ');
  return success ?? { ok: false, refusal: 'failed', message, isAborted: true };
}
