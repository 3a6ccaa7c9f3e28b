/** Simulates the execution of a transition: each action ends at once, with its expected or an injected result. */
import { type Duration, type Instant, milliseconds } from '../base/time.ts';
import { parseOperationKey } from '../model/operation-key.ts';
import { OCF } from '../model/operation-status.ts';
import type { GraphAction, Synapse, TransitionGraph } from '../transition/graph.ts';
import type { XmlElement } from '../xml/element.ts';
import { CibDraft } from './cib-draft.ts';
import { type AttributeStep, type InjectedResult, increaseFailCount, setNodeDown } from './inject.ts';
import { recordResult } from './result-record.ts';

export interface ExecuteInput {
  readonly graph: TransitionGraph;
  readonly cib: XmlElement;
  readonly now: Instant;
  /** Unexpected results. The first one ends the transition. */
  readonly failures: readonly InjectedResult[];
  /** Whether a resource or an instance of a clone has this id. */
  readonly isResource: (id: string) => boolean;
}

export type ExecutedStep =
  | { readonly kind: 'pseudo'; readonly key: string; readonly node?: string }
  | {
      readonly kind: 'resource';
      readonly resource: string;
      readonly operation: string;
      readonly interval: Duration;
      readonly node: string;
    }
  | {
      readonly kind: 'cluster';
      readonly operation: string;
      readonly node: string;
      readonly resource?: string;
    }
  | { readonly kind: 'fencing'; readonly node: string; readonly action: string }
  | { readonly kind: 'injected-failure'; readonly action: number; readonly exitStatus: number }
  | AttributeStep;

export interface Execution {
  readonly steps: readonly ExecutedStep[];
  /** The executed actions, in their sequence. */
  readonly actions: readonly GraphAction[];
  /** The CIB after the transition. */
  readonly cib: XmlElement;
  /** Whether all actions were executed, or one failed as requested. */
  readonly complete: boolean;
}

/** Fires the synapses in the order of the graph, again and again, until no further one can fire. */
export function executeGraph(input: ExecuteInput): Execution {
  return new GraphExecution(input).run();
}

class GraphExecution {
  readonly #input: ExecuteInput;
  readonly #draft: CibDraft;
  readonly #steps: ExecutedStep[] = [];
  readonly #actions: GraphAction[] = [];
  readonly #completedIds = new Set<number>();
  #hasFailed = false;

  constructor(input: ExecuteInput) {
    this.#input = input;
    this.#draft = new CibDraft(input.cib);
  }

  run(): Execution {
    let waiting: readonly Synapse[] = this.#input.graph.synapses;
    for (let previousCount = -1; waiting.length !== previousCount;) {
      previousCount = waiting.length;
      waiting = waiting.filter(synapse => !this.#fireSynapse(synapse));
    }
    return {
      steps: this.#steps,
      actions: this.#actions,
      cib: this.#draft.toCib(),
      complete: waiting.length === 0 || this.#hasFailed,
    };
  }

  #fireSynapse({ inputs, actions }: Synapse): boolean {
    if (this.#hasFailed || !inputs.every(({ id }) => this.#completedIds.has(id))) return false;
    for (const action of actions) {
      this.#executeAction(action);
      this.#actions.push(action);
      this.#completedIds.add(action.id);
    }
    return true;
  }

  #executeAction(action: GraphAction): void {
    const { kind, operation, operationKey, node, resource } = action;
    if (kind === 'pseudo_event') {
      this.#steps.push({ kind: 'pseudo', key: operationKey, ...(node && { node: node.name }) });
    } else if (node === undefined) {
      return;
    } else if (kind === 'rsc_op') {
      this.#executeResourceAction(action, node);
    } else if (operation === 'stonith') {
      this.#fenceNode(node.name, getMeta(action, 'stonith_action') ?? 'reboot');
    } else {
      this.#steps.push({
        kind: 'cluster',
        operation,
        node: node.name,
        ...(resource && { resource: resource.id }),
      });
    }
  }

  #fenceNode(node: string, action: string): void {
    this.#steps.push({ kind: 'fencing', node, action });
    if (action !== 'on') setNodeDown(this.#draft, node);
  }

  /** The id of the resource in the cluster. For an anonymous instance this can be the id with its number. */
  #getResourceName({ id, longId }: NonNullable<GraphAction['resource']>): string {
    return !this.#input.isResource(id) && longId !== undefined && this.#input.isResource(longId)
      ? longId
      : id;
  }

  #executeResourceAction(action: GraphAction, node: NonNullable<GraphAction['node']>): void {
    const { operation, resource } = action;
    if (resource === undefined) return;
    const name = this.#getResourceName(resource);
    const interval = milliseconds(Number(getMeta(action, 'interval') ?? 0));
    this.#steps.push({ kind: 'resource', resource: name, operation, interval, node: node.name });
    if (WITHOUT_HISTORY.has(operation)) return;
    this.#draft.addNode(node.name, action.routerNode === undefined ? node.uuid : node.name);
    const historyId = this.#draft.ensureHistory(node.name, [name, resource.id], resource);
    const history = historyId === undefined ? undefined : this.#draft.getHistory(node.name, historyId);
    if (historyId === undefined || history === undefined) return;
    const expected = Number(getMeta(action, 'op_target_rc') ?? OCF.ok);
    const failure = this.#findInjectedFailure(action, node.name);
    const result = {
      node: node.name,
      resource: resource.id,
      operation,
      interval,
      expected,
      exitStatus: failure?.exitStatus ?? expected,
      completedAt: this.#input.now,
      parameters: Object.fromEntries(action.attributes),
      ...(failure && { exitReason: 'User-injected result' }),
      ...getNotification(action),
    };
    this.#draft.setHistory(node.name, historyId, recordResult(history, result));
    if (failure !== undefined) this.#failAction(action, failure);
  }

  #findInjectedFailure(action: GraphAction, node: string): InjectedResult | undefined {
    const { resource, operation } = action;
    const interval = Number(getMeta(action, 'interval') ?? 0);
    return this.#input.failures.find(
      failure =>
        failure.node === node &&
        failure.operation === operation &&
        failure.interval === interval &&
        [resource?.id, resource?.longId].includes(failure.resource),
    );
  }

  #failAction(action: GraphAction, failure: InjectedResult): void {
    this.#hasFailed = true;
    this.#steps.push({ kind: 'injected-failure', action: action.id, exitStatus: failure.exitStatus });
    const isFatal = this.#input.graph.settings[`failed-${failure.operation}-offset`] === 'INFINITY';
    this.#steps.push(...increaseFailCount(this.#draft, { ...failure, now: this.#input.now, isFatal }));
  }
}

const WITHOUT_HISTORY: ReadonlySet<string> = new Set(['delete', 'meta-data']);

const getMeta = ({ attributes }: GraphAction, name: string): string | undefined =>
  attributes.find(([key]) => key === `CRM_meta_${name}`)?.[1];

function getNotification(action: GraphAction): Pick<Parameters<typeof recordResult>[1], 'notification'> {
  if (action.operation !== 'notify') return {};
  const type = getMeta(action, 'notify_type');
  const operation = getMeta(action, 'notify_operation');
  if (type !== undefined && operation !== undefined) return { notification: { type, operation } };
  const key = parseOperationKey(action.operationKey)?.operation ?? '';
  const [, fromKey = 'post', notified = 'start'] = /^(pre|post)_notify_(.*)$/.exec(key) ?? [];
  return { notification: { type: fromKey, operation: notified } };
}
