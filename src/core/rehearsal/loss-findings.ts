/** The part of the health that the rehearsed losses of nodes give. */

import { formatList } from '../base/text.ts';
import { toAcceptedNote } from '../health/acceptance.ts';
import { offerStep } from '../health/corrections.ts';
import { UNREADY_SPARE } from '../health/node-checks.ts';
import type { Finding } from '../health/problems.ts';
import { countVotesWithout } from '../health/quorum.ts';
import { type AnswerReason, describeReasons } from '../report/explanation/answer.ts';
import { abridgeCauses } from '../report/explanation/relevance.ts';
import { explain } from '../scheduler/explain/explain.ts';
import type { Schedule } from '../scheduler/schedule.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { type Casualty, nameCasualty } from './casualties.ts';
import type { NodeLoss } from './node-loss.ts';

/** A guest is judged with the node of its machine. */
export const listLosableNodes = ({ nodes }: ClusterStatus): readonly string[] =>
  nodes.flatMap(({ name, kind, online }) => (kind !== 'guest' && online ? name : []));

/** None during a failure: the health has that one, and its outcome is open. */
export function listJudgedNodes(status: ClusterStatus): readonly string[] {
  const canAct = status.quorate || status.options.noQuorumPolicy === 'ignore';
  const isAlone = status.nodes.length === 1;
  return canAct && !isAlone && !status.nodes.some(({ unclean }) => unclean) ? listLosableNodes(status) : [];
}

/** The work of one rehearsal. A unit takes about 25 µs. */
export const estimateRehearsal = ({ nodes, resourceById }: ClusterStatus): number =>
  nodes.length * resourceById.size;

/** In the place of a result, or beside an old one. */
export const describeMissingRehearsal = (severity: Finding['severity'], details: string): Finding => ({
  kind: 'unchecked',
  severity,
  text: 'The failovers are not checked',
  details,
});

/** Nodes with the same outcome share a finding. */
export function describeLosses(losses: readonly NodeLoss[]): readonly Finding[] {
  const outcomes = Map.groupBy(losses, ({ exposed, causes, retried, accepted, unready, isTemporary }) =>
    JSON.stringify([exposed, causes, retried, accepted, unready, isTemporary]),
  );
  return [...outcomes.values()].flatMap(same => {
    const { exposed = [], causes = [], retried, accepted = [], unready = [], isTemporary } = same[0] ?? {};
    const nodes = same.flatMap(loss => loss.nodes);
    const loss = `the loss of ${nodes.length > 2 ? `one of ${formatList(nodes)}` : nodes.join(' or ')}`;
    const common = { kind: 'no-failover', subject: nodes.length === 1 ? nodes.join() : '', nodes } as const;
    const identify = (name: string): string =>
      same[0]?.primaries?.find(id => nameCasualty({ id, isPrimary: true }) === name) ?? name;

    const findings: Finding[] = accepted.map(({ name, reason }) =>
      toAcceptedNote({ ...common, severity: 'note', text: `${name} would stay down after ${loss}` }, reason),
    );
    for (const [reason, services] of Map.groupBy(unready, service => service.reason)) {
      const text = `${formatList(services.map(({ name }) => name))} would stay down after ${loss}: ${reason}`;
      const resources = services.map(({ name }) => identify(name));
      findings.push({ ...common, severity: 'attention', resources, cause: UNREADY_SPARE, text });
    }
    const others = exposed.filter(name => !unready.some(service => service.name === name));
    if (others.length > 0) {
      const details = causes.length === 0 ? '' : `Cause: ${causes.join('; ')}.`;
      findings.push({
        ...common,
        severity: isTemporary ? 'note' : 'attention',
        resources: others.map(identify),
        text: `${formatList(others)} would stay down after ${loss}`,
        details,
      });
    }
    if (retried !== undefined) {
      const text = `After ${loss}, ${formatList(retried)} would need a new attempt on a node where it has failed`;
      const cleanups = retried.map(id => offerStep({ verb: 'cleanup', subject: id }));
      const details = `Repair that node, then run ${formatList(cleanups.map(({ command }) => `"${command}"`))}.`;
      findings.push({
        ...common,
        kind: 'last-resort',
        severity: 'attention',
        resources: retried,
        text,
        details,
        ...(cleanups.length === 1 && cleanups[0]),
      });
    }
    return findings;
  });
}

export function describeVotes(status: ClusterStatus, lostNodes: readonly string[]): readonly string[] {
  const { votes, neededVotes, isQuorate } = countVotesWithout(status, lostNodes);
  if (isQuorate || status.options.noQuorumPolicy === 'ignore') return [];
  const isPair = status.nodes.filter(({ kind }) => kind === 'cluster').length === 2;
  const advice = isPair
    ? ['two nodes need "two_node: 1" in corosync.conf, or the vote of a quorum device']
    : [];
  return [`they have ${votes} of the ${neededVotes} votes that they need`, ...advice];
}

const MAX_CAUSES = 6;

/** The deepest reasons of `--why`, without the loss itself. */
export function explainCasualty(
  end: Schedule,
  { id, isPrimary }: Casualty,
  lostNodes: readonly string[],
): readonly string[] {
  if (isPrimary) return [`no other instance of ${id} can be promoted`];
  const explanations = explain(end, { about: 'resource', resource: id });
  const listRoots = (reason: AnswerReason): readonly AnswerReason[] => {
    const { node = '', because = [] } = reason;
    if (lostNodes.includes(node)) return [];
    const roots = because.flatMap(listRoots);
    return roots.length > 0 ? roots : [reason];
  };
  const reasons = 'unknown' in explanations ? [] : (explanations[0]?.reasons ?? []);
  return abridgeCauses(describeReasons(reasons).flatMap(listRoots), MAX_CAUSES);
}
