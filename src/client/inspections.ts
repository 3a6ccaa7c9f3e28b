/** Lets each node inspect the new resources of a change, through the cluster. So the page gets the same refusals as the shell, and neither needs ssh. */

import { type Failure, failWith, isExpectedFailure } from '../core/base/failure.ts';
import { compareNames } from '../core/base/text.ts';
import type { ClientReply, ClientRequest } from '../core/messages/client.ts';
import { type Candidate, type FoundHarm, MAX_CANDIDATES } from '../core/messages/inspection.ts';
import { decodeTaskAnswer } from '../core/messages/node-tasks.ts';
import { nodeName } from '../core/model/names.ts';
import type { Inspection } from '../planning/agents/candidates.ts';
import { createFinding, type Finding } from '../planning/risks/finding.ts';

export interface InspectionClient {
  readonly request: (request: ClientRequest) => Promise<ClientReply>;
  readonly sleep: (milliseconds: number) => Promise<void>;
  /** For a node that the cluster cannot ask. Returns nothing if its host is unknown. */
  readonly inspectBySsh?: (inspection: Inspection) => Promise<readonly FoundHarm[] | Failure | undefined>;
}

/** A node performs one inspection at a time. */
const MAX_WAITS = 200;
const WAIT_MS = 300;

async function requestInspection(
  client: InspectionClient,
  node: string,
  candidates: readonly Candidate[],
): Promise<readonly FoundHarm[] | Failure> {
  const request = { kind: 'inspect', node: nodeName(node), candidates } as const;
  let reply = await client.request(request);
  for (let count = 0; count < MAX_WAITS && !reply.ok && reply.refusal === 'exists'; count += 1) {
    await client.sleep(WAIT_MS);
    reply = await client.request(request);
  }

  // A user with the right to one group may add its members, and may not inspect hosts. The write itself decides on that right.
  if (!reply.ok) return reply.refusal === 'denied' ? [] : failWith(reply.message);
  const answer = reply.output && decodeTaskAnswer(reply.output);
  return answer?.kind === 'inspected' ? answer.harms : failWith('its answer has no result');
}

async function inspectInParts(
  client: InspectionClient,
  { node, candidates }: Inspection,
): Promise<readonly FoundHarm[] | Failure> {
  const harms: FoundHarm[] = [];
  for (let start = 0; start < candidates.length; start += MAX_CANDIDATES) {
    const result = await requestInspection(client, node, candidates.slice(start, start + MAX_CANDIDATES));
    if (isExpectedFailure(result)) return result;
    harms.push(...result);
  }
  return harms;
}

async function inspectNode(client: InspectionClient, inspection: Inspection): Promise<readonly FoundHarm[]> {
  const result =
    inspection.isRemote || inspection.isDown ? undefined : await inspectInParts(client, inspection);
  if (result !== undefined && !isExpectedFailure(result)) return result;

  const bySsh = await client.inspectBySsh?.(inspection);
  if (bySsh !== undefined && !isExpectedFailure(bySsh)) return bySsh;

  // The silent host may be the one whose boot would start a second copy.
  const resource = inspection.candidates[0]?.id ?? '';
  if (inspection.isDown)
    return [
      { resource, text: `it is offline, and its boot may mount the disk of ${resource}; start it first` },
    ];

  // The daemon of a remote node performs no inspection, and ssh need not reach its host.
  if (result === undefined) return [];

  const remedy = 'repeat the command when "crm cluster health" finds that node well';
  return [{ resource, text: `the check for ${resource} has no result (${result.message}); ${remedy}` }];
}

/** The hosts with the same harm share a refusal. */
export async function inspectNodes(
  client: InspectionClient,
  inspections: readonly Inspection[],
): Promise<readonly Finding[]> {
  const results = await Promise.all(
    inspections.map(async inspection =>
      (await inspectNode(client, inspection)).map(harm => ({ ...harm, node: inspection.node })),
    ),
  );

  return [...Map.groupBy(results.flat(), ({ text }) => text)].map(([text, same]) => {
    const nodes = [...new Set(same.map(({ node }) => node))].sort(compareNames).join(', ');
    return createFinding('host-harm', { object: same[0]?.resource ?? '', message: `${nodes}: ${text}` });
  });
}
