/** Turns the results of the hosts' tests into findings. */

import { compareNames } from '../../core/base/text.ts';
import { compareFacts, describeObstacle } from '../../core/health/host-facts.ts';
import {
  decodeLimits,
  type TestedService,
  type TestResult,
  type TestResults,
} from '../../core/messages/inspection.ts';
import { mayBeUnit } from '../../core/model/known-agents.ts';
import { createFinding, type Finding } from '../risks/finding.ts';
import type { AgentChanges } from './changed-agents.ts';
import type { ChangedPrimitive } from './changed-primitives.ts';
import { formatAgent } from './metadata-checks.ts';
import { type AgentStop, type HostLimits, judgeAdvisedStop, judgeStop } from './short-stops.ts';

export interface TestedHost extends TestResults {
  readonly node: string;
  /** The host of the command, in the place of a node that has not answered. It can lack a file of that node. */
  readonly isStandIn?: boolean;
}

/** A sentence about a node. */
interface Line {
  readonly node: string;
  readonly text: string;
}

/** The nodes with the same sentence share a finding. */
export const mergeLines = <Entry extends Line>(
  lines: readonly Entry[],
): readonly (Entry & { readonly nodes: string })[] =>
  [...Map.groupBy(lines, ({ text }) => text).values()].flatMap(same => {
    const nodes = [...new Set(same.map(({ node }) => node))].sort(compareNames).join(', ');
    return same.slice(0, 1).map(first => ({ ...first, nodes }));
  });

export const listLimits = (hosts: readonly TestedHost[], unit: string): readonly HostLimits[] =>
  hosts.flatMap(({ node, limits }) =>
    limits.filter(({ type }) => type === unit).map(entry => ({ host: node, limits: decodeLimits(entry) })),
  );

type NodeResult = TestResult & Omit<TestedHost, keyof TestResults>;

function describeRejection(
  { old }: ChangedPrimitive,
  { resource, text, node, isStandIn }: NodeResult,
): Finding {
  const agent = isStandIn ? 'its agent' : `on ${node}, its agent`;
  const danger =
    old === undefined
      ? `is new, and may fail to start and to stop, which gets its node fenced: ${agent} rejects the parameters`
      : `is running, and may not start again: ${agent} rejects the new parameters`;
  const cause = isStandIn ? 'doubted-parameters' : 'rejected-parameters';
  return createFinding(cause, { object: resource, message: `${resource} ${danger}:\n${text}` });
}

function describeBrokenAgent({ resource, node, text }: NodeResult): Finding {
  const message = `${resource} may fail its probe and its stop on ${node}, which gets that node fenced: ${text}`;
  return createFinding('broken-agent', { object: resource, message });
}

function compareOwners(owners: readonly NodeResult[]): readonly Line[] {
  const toChecked = ({ node, name = '', text }: NodeResult) => ({
    name: node,
    facts: [{ kind: 'owner', name, value: text } as const],
    check: { time: 0 },
  });
  return owners.flatMap(owner =>
    compareFacts(owner.resource, toChecked(owner), toChecked(owners[0] ?? owner)).map(({ text }) => ({
      node: owner.node,
      text,
    })),
  );
}

/** The online nodes that may run a primitive, each with the description that its test has had. */
type Places = ReadonlyMap<string, TestedService>;

/** Nothing if any node may have the unit. A stopped resource can get its unit later. */
function refuseMissingUnit(reports: readonly NodeResult[], places: Places): Finding | undefined {
  const [first] = reports;
  const isDue = places.values().some(({ hasNewAgent, isOff }) => hasNewAgent && !isOff);
  const isEverywhere = places.keys().every(name => reports.some(({ node }) => node === name));
  if (first === undefined || !isDue || !isEverywhere) return undefined;

  const reasons = mergeLines(reports).map(({ nodes, text }) => `${text} on ${nodes}`);
  const message = `no node can start ${first.resource}, because ${reasons.join(', and ')}; correct the name, or install the unit first`;
  return createFinding('missing-unit', { object: first.resource, message });
}

function judgePrimitive(
  change: ChangedPrimitive,
  results: readonly NodeResult[],
  places: Places,
): { readonly findings: readonly Finding[]; readonly warnings: readonly Line[] } {
  const { id, agent } = change.primitive;
  const select = (kind: TestResult['kind']) => results.filter(result => result.kind === kind);

  // An agent without metadata can work, so that failure counts only beside a host on which it prints them.
  const broken = [...select('broken-agent'), ...(select('metadata').length > 0 ? select('no-metadata') : [])];
  // The probe of a fence device does not run its agent, and a probe counts the service of a missing agent as stopped.
  const [fatal, harmless] = agent.standard === 'stonith' ? [[], broken] : [broken, []];
  const refusal = refuseMissingUnit(select('missing-unit'), places);
  const lacks = [...select('missing-agent'), ...(refusal ? [] : select('missing-unit')), ...harmless];
  const obstacles = lacks.filter(({ node }) => places.has(node));
  const unfinished = select('unfinished').filter(({ isStandIn }) => !isStandIn);

  return {
    findings: [
      ...(refusal ? [refusal] : []),
      ...fatal.map(describeBrokenAgent),
      ...select('rejection').map(result => describeRejection(change, result)),
    ],
    warnings: [
      ...select('warning'),
      ...compareOwners(select('owner')),
      ...obstacles.map(({ node, text }) => ({ node, text: describeObstacle(id, text).text })),
      ...unfinished.map(({ node }) => ({
        node,
        text: `the test of ${id} has no result in time, so its start may still fail`,
      })),
    ],
  };
}

function judgeTimeout(stop: AgentStop, hosts: readonly TestedHost[]): readonly Finding[] {
  if (mayBeUnit(stop.agent)) return judgeStop(stop, listLimits(hosts, stop.agent.type));

  const advice = hosts
    .flatMap(({ advice }) => advice)
    .filter(({ agent }) => agent === formatAgent(stop.agent));
  return judgeAdvisedStop(stop, Math.max(0, ...advice.map(({ stopMs }) => stopMs)));
}

export function judgeTests(
  { primitives, stops, tests }: AgentChanges,
  hosts: readonly TestedHost[],
): readonly Finding[] {
  const results = Map.groupBy(
    hosts.flatMap(({ results, node, isStandIn = false }) =>
      results.map(result => ({ ...result, node, isStandIn })),
    ),
    ({ resource }) => resource,
  );
  const judgements = primitives.map(change => {
    const { id } = change.primitive;
    const places = tests.flatMap(({ node, tests: { services } }) =>
      services
        .filter(service => service.id === id && service.mayRunHere)
        .map(service => [node, service] as const),
    );
    return judgePrimitive(change, results.get(id) ?? [], new Map(places));
  });

  return [
    ...judgements.flatMap(({ findings }) => findings),
    ...stops.flatMap(stop => judgeTimeout(stop, hosts)),
    ...mergeLines(judgements.flatMap(({ warnings }) => warnings)).map(({ nodes, text }) =>
      createFinding('doubtful-setting', { object: nodes, message: text }),
    ),
  ];
}
