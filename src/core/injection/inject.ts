/** Changes that `crm_simulate` injects into the CIB before the scheduler runs, such as lost nodes and failed operations. */

import { type Failure, failWith, isExpectedFailure } from '../base/failure.ts';
import type { Duration, Instant } from '../base/time.ts';
import { resolveNodeNameInCib } from '../cib/cluster-nodes.ts';
import { parseOperationKey } from '../model/operation-key.ts';
import { OCF } from '../model/operation-status.ts';
import type { XmlElement } from '../xml/element.ts';
import { type Agent, CibDraft } from './cib-draft.ts';
import { recordResult } from './result-record.ts';

/** An operation specification: `RESOURCE_OPERATION_INTERVAL@NODE=STATUS`. */
export interface InjectedResult {
  readonly specification: string;
  readonly resource: string;
  readonly operation: string;
  readonly interval: Duration;
  readonly node: string;
  readonly exitStatus: number;
}

export interface Injections {
  readonly quorum?: boolean;
  readonly watchdog?: boolean;
  readonly nodesUp: readonly string[];
  readonly nodesDown: readonly string[];
  readonly nodesFailed: readonly string[];
  readonly ticketsGranted: readonly string[];
  readonly ticketsRevoked: readonly string[];
  readonly ticketsStandby: readonly string[];
  readonly ticketsActivated: readonly string[];
  /** Operation specifications. */
  readonly operations: readonly string[];
}

export const NO_INJECTIONS: Injections = {
  nodesUp: [],
  nodesDown: [],
  nodesFailed: [],
  ticketsGranted: [],
  ticketsRevoked: [],
  ticketsStandby: [],
  ticketsActivated: [],
  operations: [],
};

/** An injected change, for output as text or XML. */
export type InjectionStep =
  | { readonly kind: 'quorum'; readonly quorate: boolean }
  | { readonly kind: 'watchdog'; readonly isPresent: boolean }
  | { readonly kind: 'node-up' | 'node-down' | 'node-failed'; readonly node: string }
  | { readonly kind: 'grant' | 'revoke' | 'standby' | 'activate'; readonly ticket: string }
  | { readonly kind: 'operation'; readonly specification: string }
  | AttributeStep
  | { readonly kind: 'rejected'; readonly message: string };

export interface AttributeStep {
  readonly kind: 'attribute';
  readonly name: string;
  readonly value: string;
  readonly nodeId: string;
}

export interface InjectionInput {
  readonly cib: XmlElement;
  readonly injections: Injections;
  readonly now: Instant;
  /** Finds the agent of a configured resource by the id of the resource or of an instance. */
  readonly agentOf: (resource: string) => Agent | undefined;
  /** The parameters with which an operation has run. Without them, its record has no digest. */
  readonly parametersOf?: ((result: InjectedResult) => Readonly<Record<string, string>>) | undefined;
  readonly startFailureIsFatal: boolean;
}

export interface InjectionResult {
  readonly cib: XmlElement;
  readonly steps: readonly InjectionStep[];
}

/** Applies the injections to the CIB, in the order of their fields. */
export function injectAll(input: InjectionInput): InjectionResult {
  const { cib, injections } = input;
  const draft = new CibDraft(cib);
  const steps: InjectionStep[] = [];
  const { quorum, watchdog } = injections;
  if (quorum !== undefined) {
    steps.push({ kind: 'quorum', quorate: quorum });
    draft.setQuorum(quorum);
  }
  if (watchdog !== undefined) {
    steps.push({ kind: 'watchdog', isPresent: watchdog });
    draft.setClusterOption('have-watchdog', String(watchdog));
  }
  const resolveAll = (names: readonly string[]) => names.map(name => resolveNodeNameInCib(cib, name));
  const nodes = {
    nodesUp: resolveAll(injections.nodesUp),
    nodesDown: resolveAll(injections.nodesDown),
    nodesFailed: resolveAll(injections.nodesFailed),
  };
  injectNodes(draft, { ...injections, ...nodes }, steps);
  injectTickets(draft, injections, steps);
  for (const specification of injections.operations) {
    steps.push({ kind: 'operation', specification });
    steps.push(...injectOperation(draft, specification, input));
  }
  return { cib: draft.toCib(), steps };
}

const UP = { in_ccm: 'true', crmd: 'online', join: 'member', expected: 'member' } as const;
const DOWN = { in_ccm: 'false', crmd: 'offline', join: 'down', expected: 'down' } as const;
const ORIGIN = { 'crm-debug-origin': 'crm_simulate' } as const;

/** Sets the state that a node has after its fencing or its shutdown. */
export function setNodeDown(draft: CibDraft, node: string): void {
  draft.setNodeState(node, { ...DOWN, ...ORIGIN });
  draft.clearNode(node);
}

function injectNodes(draft: CibDraft, injections: Injections, steps: InjectionStep[]): void {
  for (const node of injections.nodesUp) {
    steps.push({ kind: 'node-up', node });
    draft.configureNode(node);
    draft.setNodeState(node, { ...UP, ...ORIGIN });
  }
  for (const node of injections.nodesDown) {
    steps.push({ kind: 'node-down', node });
    draft.configureNode(node);
    setNodeDown(draft, node);
  }
  for (const node of injections.nodesFailed) {
    steps.push({ kind: 'node-failed', node });
    draft.configureNode(node);
    draft.setNodeState(node, { ...UP, in_ccm: 'false', ...ORIGIN });
  }
}

function injectTickets(draft: CibDraft, injections: Injections, steps: InjectionStep[]): void {
  const apply = (
    kind: 'grant' | 'revoke' | 'standby' | 'activate',
    tickets: readonly string[],
    changes: { readonly granted: boolean } | { readonly standby: boolean },
  ): void => {
    for (const ticket of tickets) {
      steps.push({ kind, ticket });
      draft.setTicket(ticket, changes);
    }
  };
  apply('grant', injections.ticketsGranted, { granted: true });
  apply('revoke', injections.ticketsRevoked, { granted: false });
  apply('standby', injections.ticketsStandby, { standby: true });
  apply('activate', injections.ticketsActivated, { standby: false });
}

/** Parses an operation specification. */
export function parseInjectedResult(specification: string): InjectedResult | Failure {
  const match = /^([^@]+)@([^=]+)=(\d+)$/.exec(specification);
  if (match === null) {
    const fields = /^([^@]*)(@([^=]*)(=.*)?)?$/.exec(specification)?.slice(1, 5) ?? [];
    const fieldCount = [fields[0], fields[2], fields[3]].filter(Boolean).length;
    return failWith(`Invalid operation spec: ${specification}.  Only found ${fieldCount} fields`);
  }
  const [, key = '', node = '', status = ''] = match;
  const parsed = parseOperationKey(key);
  if (parsed === undefined) return failWith(`Invalid operation key: ${key}`);
  const { resource, operation, interval } = parsed;
  return { specification, resource, operation, interval, node, exitStatus: Number(status) };
}

function injectOperation(
  draft: CibDraft,
  specification: string,
  { cib, now, agentOf, parametersOf, startFailureIsFatal }: InjectionInput,
): readonly InjectionStep[] {
  const result = parseInjectedResult(specification);
  if (isExpectedFailure(result)) return [{ kind: 'rejected', message: result.message }];
  const { resource, operation, interval, exitStatus } = result;
  const node = resolveNodeNameInCib(cib, result.node);
  const agent = agentOf(resource);
  if (agent === undefined) return [{ kind: 'rejected', message: `Invalid resource name: ${resource}` }];
  draft.addNode(node);
  const isFatal = operation === 'stop' || (operation === 'start' && startFailureIsFatal);
  const steps = increaseFailCount(draft, { ...result, node, now, isFatal });
  const historyId = draft.ensureHistory(node, [resource], agent);
  const history = historyId === undefined ? undefined : draft.getHistory(node, historyId);
  if (historyId === undefined || history === undefined) return steps;
  const expected = OCF.ok;
  const exitReason = 'Simulated action result';
  const simulated = {
    node,
    resource,
    operation,
    interval,
    exitStatus,
    expected,
    completedAt: now,
    exitReason,
    ...(parametersOf && { parameters: parametersOf({ ...result, node }) }),
  };
  draft.setHistory(node, historyId, recordResult(history, simulated));
  return steps;
}

interface FailedOperation extends Omit<InjectedResult, 'specification'> {
  readonly now: Instant;
  /** The resource is banned from the node. */
  readonly isFatal: boolean;
}

/** Increases the fail count as the cluster would. A probe of an inactive resource is no failure. */
export function increaseFailCount(draft: CibDraft, failure: FailedOperation): readonly AttributeStep[] {
  const { resource, operation, interval, node, exitStatus, now, isFatal } = failure;
  if (exitStatus === OCF.ok || (exitStatus === OCF.notRunning && interval === 0)) return [];
  const operationName = `${resource}#${operation}_${interval}`;
  const count = `fail-count-${operationName}`;
  const last = `last-failure-${operationName}`;
  const nodeId = draft.getNodeId(node);
  const previousCount = Number(draft.getTransientAttribute(node, count) ?? 0) || 0;
  const seconds = String(Math.floor(now / 1000));
  const value = isFatal ? 'INFINITY' : String(previousCount + 1);
  draft.setTransientAttribute(node, count, value);
  draft.setTransientAttribute(node, last, seconds);
  return [
    { kind: 'attribute', name: count, value, nodeId },
    { kind: 'attribute', name: last, value: seconds, nodeId },
  ];
}
