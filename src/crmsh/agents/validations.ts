/** Lets the agents validate changed parameters. Only the verdict of the node on which a resource runs is certain. */

import { isExpectedFailure } from '../../core/base/failure.ts';
import { OCF } from '../../core/model/operation-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import {
  type ChangedPrimitive,
  createRejection,
  selectValidations,
} from '../../planning/agents/changed-agents.ts';
import type { Finding } from '../../planning/risks/finding.ts';
import type { HostResult } from '../../system/ssh/host-command.ts';
import { type ClusterHost, selectHosts } from '../hosts/cluster-hosts.ts';
import type { Session } from '../session/session.ts';
import { formatOutput, runAction, THIS_HOST } from './run-action.ts';

interface Validation {
  readonly session: Session;
  readonly before: XmlElement;
  readonly after: XmlElement;
}

/** `unknown`: the agent is missing or too slow, or its host is out of reach. */
type Verdict =
  { readonly kind: 'accepted' | 'unknown' } | { readonly kind: 'rejected'; readonly output: string };

export async function validateChanges(
  validation: Validation,
  primitives: readonly ChangedPrimitive[],
): Promise<readonly Finding[]> {
  const { session } = validation;
  // The host that edits a CIB file need not be one of its nodes.
  const testable = primitives.filter(({ old }) => old !== undefined || !session.usesCibFile);
  const changes = selectValidations(testable, { isRoot: process.getuid?.() === 0 });

  const rejections: Finding[] = [];
  for (const [node, ofNode] of Map.groupBy(changes, change => change.activeNode ?? change.firstStart?.node)) {
    let host = await findHost(session, node);
    for (const change of ofNode) {
      const verdict = host && (await validateOn(validation, host, change));
      if (verdict?.kind === 'rejected') rejections.push(createRejection(change, verdict.output, node));
      if (verdict !== undefined && verdict.kind !== 'unknown') continue;

      // Each further resource of a silent host would cost the same wait.
      if (host?.host !== undefined) host = undefined;
      rejections.push(...(await validateInstead(validation, change)));
    }
  }
  return rejections;
}

async function findHost(session: Session, node: string | undefined): Promise<ClusterHost | undefined> {
  if (node === undefined || session.usesCibFile) return undefined;
  const hosts = await selectHosts(session, [node]);
  return isExpectedFailure(hosts) ? undefined : hosts[0];
}

/** This host stands in for a node that has not answered. It can lack a file of that node, so its rejection refuses nothing. */
async function validateInstead(
  validation: Validation,
  change: ChangedPrimitive,
): Promise<readonly Finding[]> {
  if (change.firstStart?.isPortable === false) return [];
  const verdict = await validateOn(validation, THIS_HOST, change);
  return verdict.kind === 'rejected' ? [createRejection(change, verdict.output)] : [];
}

async function validateOn(
  { session, before, after }: Validation,
  host: ClusterHost,
  { primitive, old, firstStart }: ChangedPrimitive,
): Promise<Verdict> {
  const result = await runAction({ session, cib: after, host }, primitive, 'validate-all');
  const verdict = readVerdict(result, firstStart?.evidence ?? '');
  if (verdict.kind !== 'rejected' || old === undefined) return verdict;

  // An agent can reject all parameters, for example without root, or while its service holds a port.
  const control = await runAction({ session, cib: before, host }, old, 'validate-all');
  return control.status === OCF.ok ? verdict : { kind: 'accepted' };
}

/** Only a rejection with the text `evidence` counts. */
function readVerdict(result: HostResult, evidence: string): Verdict {
  if (result.status === OCF.ok || result.status === OCF.unimplemented) return { kind: 'accepted' };
  const [, agentOutput] = /^Operation [^\n]* returned \d+ (.*)/ms.exec(result.output) ?? [];
  if (agentOutput === undefined) return { kind: 'unknown' };
  return agentOutput.includes(evidence)
    ? { kind: 'rejected', output: formatOutput(result) }
    : { kind: 'accepted' };
}
