/** Deliberate bugs to test the checkers. `npm run sim -- --bugs` shows which seed detects each of them. */
import type {
  ExecutorEffect,
  ExecutorEvent,
  SupervisorEffect,
  SupervisorEvent,
} from '../core/daemons/contract.ts';
import type { ExecutorAction, ExecutorRequest, ExecutorResult } from '../core/messages/executor.ts';
import { EXECUTION } from '../core/model/operation-status.ts';
import { attribute, withAttribute, withChildren, type XmlElement } from '../core/xml/element.ts';
import type { Settings } from './settings.ts';
import type { SimNode } from './world/node.ts';

/**
 * A deliberate bug: it changes, drops or duplicates events and effects of the machines. A bug that no seed detects shows
 * that a checker is missing or broken.
 */
export interface Bug {
  readonly name: string;
  readonly description: string;
  /** Weights of the faults to inject instead of those of the seed, if the bug only shows with certain faults. */
  readonly faults?: Settings['faults'];
  readonly supervisorEvent?: (event: SupervisorEvent, node: SimNode) => readonly SupervisorEvent[];
  readonly supervisorEffect?: (effect: SupervisorEffect, node: SimNode) => readonly SupervisorEffect[];
  readonly executorEvent?: (event: ExecutorEvent, node: SimNode) => readonly ExecutorEvent[];
  readonly executorEffect?: (effect: ExecutorEffect, node: SimNode) => readonly ExecutorEffect[];
}

function isFencing(action: string): boolean {
  return action === 'off' || action === 'reboot';
}

function executes(request: ExecutorRequest, operation: string): boolean {
  return (
    request.kind === 'execute' && request.action.operation === operation && request.action.interval === 0
  );
}

/** Higher than any term, so that the old CIB wins. */
const TERM_OFFSET = 1_000_000_000;

export const BUGS: readonly Bug[] = [
  {
    name: 'fence-result-ignored',
    description: 'failed fencing is reported as successful',
    executorEffect: (effect, { world, member }) => {
      if (effect.kind !== 'reply' || effect.reply.kind !== 'result') return [effect];
      const { result } = effect.reply;
      if (!isFencing(result.action.operation) || result.exitStatus === 0) return [effect];
      world.note(`${member.name} bug: reports successful fencing`);
      return [{ kind: 'reply', reply: { kind: 'result', result: { ...result, status: 0, exitStatus: 0 } } }];
    },
  },
  {
    name: 'quorum-ignored',
    description: 'a partition without quorum acts as if it had quorum',
    supervisorEvent: event => (event.kind === 'membership' ? [{ ...event, quorate: true }] : [event]),
  },
  {
    name: 'fence-too-early',
    description: 'fencing is reported as successful when it is requested',
    supervisorEffect: (effect, node) => {
      if (effect.kind !== 'send-to-executor' || effect.request.kind !== 'execute') return [effect];
      const { action } = effect.request;
      if (!isFencing(action.operation)) return [effect];
      const time = node.clock();
      const result = { result: -action.call, action, status: 0, exitStatus: 0 } as const;
      const times = { queuedAt: time, startedAt: time, endedAt: time };
      node.schedule(1, () =>
        node.supervisor?.handle({
          kind: 'executor-reply',
          reply: { kind: 'result', result: { ...result, ...times } },
        }),
      );
      return [];
    },
  },
  {
    name: 'fence-wrong-node',
    description: 'the fence agent gets the name of another node',
    executorEffect: (effect, { world }) => {
      if (effect.kind !== 'spawn' || effect.agent.standard !== 'stonith' || !isFencing(effect.action)) {
        return [effect];
      }
      const names = world.nodes.map(({ member }) => member.name as string);
      const otherNode = names[(names.indexOf(effect.parameters.nodename ?? '') + 1) % names.length] ?? '';
      return [
        {
          ...effect,
          parameters: { ...effect.parameters, nodename: otherNode, plug: otherNode, port: otherNode },
        },
      ];
    },
  },
  {
    name: 'double-dispatch',
    description: 'each start is sent to the executor twice',
    supervisorEffect: effect =>
      effect.kind === 'send-to-executor' && executes(effect.request, 'start') ? [effect, effect] : [effect],
  },
  {
    name: 'acknowledged-too-early',
    description: 'a change of the CIB is acknowledged before any node has stored it',
    supervisorEvent: (event, node) => {
      const { kind } = event;
      if (kind === 'client-request' && event.body.kind === 'cib' && event.body.operation !== 'query') {
        const { client, request } = event;
        node.schedule(1, () =>
          node.supervisor?.answer({ kind: 'reply', client, request, reply: { ok: true } }),
        );
      }
      return [event];
    },
  },
  {
    name: 'cib-stored-too-early',
    description: 'a CIB counts as stored before the write has finished',
    faults: { 'cut-power': 1 },
    supervisorEffect: (effect, node) => {
      if (effect.kind !== 'store-cib') return [effect];
      const { supervisor } = node;
      node.schedule(1, () => {
        if (node.supervisor === supervisor) supervisor?.handle({ kind: 'cib-stored', effect: effect.effect });
      });
      node.disk.startWrite(effect.effect, { cib: effect.cib, lineage: effect.lineage });
      node.schedule(20_000, () => node.disk.finishWrite(effect.effect));
      return [];
    },
  },
  {
    name: 'stale-cib-wins',
    description: 'the old CIB of a restarted node replaces the current one',
    supervisorEvent: event => {
      if (event.kind !== 'started' || event.lineage === undefined) return [event];
      const { term, writes, cluster } = event.lineage;
      return [{ ...event, lineage: { term: term + TERM_OFFSET, writes, ...(cluster && { cluster }) } }];
    },
  },
  {
    name: 'results-lost',
    description: 'the executor loses results while pacemakerd is not connected',
    faults: { 'crash-pacemakerd': 5, 'end-service': 5 },
    executorEffect: effect => {
      if (effect.kind !== 'reply' || effect.reply.kind !== 'listed') return [effect];
      return [{ kind: 'reply', reply: { ...effect.reply, unacknowledged: [] } }];
    },
  },
  {
    name: 'monitors-lost',
    description: 'recurring monitors end with pacemakerd, but the executor lists them as running',
    executorEvent: (event, node) => {
      if (event.kind === 'disconnected') return [event, ...cancelRecurringOperations(node)];
      if (event.kind !== 'request' || event.request.kind !== 'execute') return [event];
      const { action } = event.request;
      if (action.interval > 0) recurringOperations(node).set(`${action.resource} ${action.interval}`, action);
      if (action.operation === 'stop') dropResource(node, action.resource);
      return [event];
    },
    executorEffect: (effect, node) => {
      if (effect.kind !== 'reply' || effect.reply.kind !== 'listed') return [effect];
      const unacknowledged = effect.reply.unacknowledged.filter(
        ({ status }) => status !== EXECUTION.cancelled,
      );
      const recurring = [...recurringOperations(node).values()];
      return [{ kind: 'reply', reply: { ...effect.reply, recurring, unacknowledged } }];
    },
  },
  {
    name: 'failure-counted-twice',
    description: 'each failure reaches the attribute managers twice, with two identities',
    faults: { 'end-service': 1 },
    supervisorEffect: effect => {
      if (effect.kind !== 'multicast') return [effect];
      const { message } = effect;
      if (message.to !== 'attributes' || message.body.kind !== 'failure') return [effect];
      const body = { ...message.body, failureId: `${message.body.failureId} again` };
      return [effect, { ...effect, message: { ...message, body } }];
    },
  },
  {
    name: 'failure-not-reported',
    description: 'a failed monitor is not reported',
    faults: { 'end-service': 5 },
    executorEffect: effect => {
      if (effect.kind !== 'reply') return [effect];
      const { reply } = effect;
      const isFailedMonitor = ({ action, exitStatus }: ExecutorResult) =>
        action.interval > 0 && exitStatus === 7;
      if (reply.kind === 'result') return isFailedMonitor(reply.result) ? [] : [effect];
      if (reply.kind !== 'listed') return [effect];
      const unacknowledged = reply.unacknowledged.filter(result => !isFailedMonitor(result));
      return [{ kind: 'reply', reply: { ...reply, unacknowledged } }];
    },
  },
  {
    name: 'attempt-taken-for-well',
    description: 'a failed service counts as well during its next start',
    faults: { 'end-service': 1 },
    supervisorEvent: event => {
      if (event.kind !== 'transition-computed' || event.result.services === undefined) return [event];
      const services = { ...event.result.services, changing: event.result.services.down };
      return [{ ...event, result: { ...event.result, services } }];
    },
  },
  {
    name: 'crash-loop-taken-for-well',
    description: 'each start ends a crash loop',
    faults: { 'end-service': 1 },
    supervisorEvent: event => {
      if (event.kind !== 'transition-computed' || event.result.services === undefined) return [event];
      return [
        { ...event, result: { ...event.result, services: { ...event.result.services, probations: [] } } },
      ];
    },
  },
  {
    name: 'two-dcs',
    description: 'a node ignores the votes of others and elects itself',
    supervisorEvent: (event, node) => {
      if (event.kind !== 'message' || event.message.to !== 'controller' || node.index !== 0) return [event];
      return /vote/.test(event.message.body.kind) && event.from !== node.member.name ? [] : [event];
    },
  },
  {
    name: 'stop-faked',
    description: 'a stop is reported as successful without running the agent',
    executorEffect: (effect, node) => {
      if (effect.kind !== 'spawn' || effect.action !== 'stop') return [effect];
      node.schedule(1, () =>
        node.executor?.handle({ kind: 'exited', effect: effect.effect, status: 0, stdout: '', stderr: '' }),
      );
      return [];
    },
  },
  {
    name: 'probe-faked',
    description: 'a probe reports "not running" without running the agent',
    executorEffect: (effect, node) => {
      if (effect.kind !== 'spawn' || effect.action !== 'monitor' || effect.agent.standard === 'stonith') {
        return [effect];
      }
      if (effect.parameters.CRM_meta_interval !== undefined && effect.parameters.CRM_meta_interval !== '0') {
        return [effect];
      }
      node.schedule(1, () =>
        node.executor?.handle({ kind: 'exited', effect: effect.effect, status: 7, stdout: '', stderr: '' }),
      );
      return [];
    },
  },
  {
    name: 'old-scheduler-input',
    description: 'transitions are computed from the previous CIB',
    supervisorEffect: (effect, node) => {
      if (effect.kind !== 'compute-transition') return [effect];
      const old = previousCibs.get(node) ?? effect.cib;
      previousCibs.set(node, effect.cib);
      return [{ ...effect, cib: old }];
    },
  },
  {
    name: 'message-lost',
    description: 'some messages do not arrive on all nodes',
    supervisorEvent: (event, node) =>
      event.kind === 'message' && event.from !== node.member.name && node.random.chance(0.01) ? [] : [event],
  },
  {
    name: 'message-duplicated',
    description: 'some messages arrive twice',
    supervisorEvent: (event, node) =>
      event.kind === 'message' && node.random.chance(0.02) ? [event, event] : [event],
  },
  {
    name: 'failure-not-counted',
    description: 'failures do not reach the attribute managers',
    faults: { 'end-service': 1 },
    supervisorEffect: effect =>
      effect.kind === 'multicast' && effect.message.body.kind === 'failure' ? [] : [effect],
  },
  {
    name: 'attributes-not-saved',
    description: 'a restart of pacemakerd on all nodes loses the transient attributes',
    faults: { 'replace-pacemakerds': 1 },
    supervisorEffect: effect => (effect.kind === 'save-attributes' ? [] : [effect]),
  },
  {
    name: 'orderings-ignored',
    description: 'the scheduler gets no ordering constraints',
    faults: { 'end-service': 1 },
    supervisorEffect: effect =>
      effect.kind === 'compute-transition' ? [{ ...effect, cib: removeOrderings(effect.cib) }] : [effect],
  },
  {
    name: 'peer-taken-for-lost',
    description: 'the scheduler sometimes gets another node as lost',
    supervisorEffect: (effect, { world, random, member }) => {
      if (effect.kind !== 'compute-transition' || !random.chance(0.1)) return [effect];
      const { name } = random.pick(world.nodes).member;
      const isTarget = (xml: XmlElement) => xml.name === 'node_state' && attribute(xml, 'uname') === name;
      const markAsLost = (xml: XmlElement) => withAttribute(xml, 'in_ccm', 'false');
      return name === member.name ? [effect] : [{ ...effect, cib: change(effect.cib, isTarget, markAsLost) }];
    },
  },
  {
    name: 'parameters-taken-for-changed',
    description: 'the scheduler sometimes gets other parameters of a resource, and restarts it',
    supervisorEffect: (effect, { world, random }) => {
      if (effect.kind !== 'compute-transition' || !random.chance(0.1)) return [effect];
      const { id } = random.pick(world.settings.resources);
      const isTarget = (xml: XmlElement) => attribute(xml, 'id') === `${id}-params-setting`;
      return [{ ...effect, cib: change(effect.cib, isTarget, xml => withAttribute(xml, 'value', 'other')) }];
    },
  },
];

function change(
  xml: XmlElement,
  isTarget: (xml: XmlElement) => boolean,
  replace: (xml: XmlElement) => XmlElement,
): XmlElement {
  if (isTarget(xml)) return replace(xml);
  const children = xml.children.map(child => change(child, isTarget, replace));
  return withChildren(xml, children);
}

const removeOrderings = (xml: XmlElement): XmlElement =>
  xml.name === 'status'
    ? xml
    : withChildren(xml, xml.children.filter(({ name }) => name !== 'rsc_order').map(removeOrderings));

const previousCibs = new WeakMap<object, XmlElement>();
const recurringByNode = new WeakMap<SimNode, Map<string, ExecutorAction>>();

function recurringOperations(node: SimNode): Map<string, ExecutorAction> {
  const operations = recurringByNode.get(node) ?? new Map<string, ExecutorAction>();
  recurringByNode.set(node, operations);
  return operations;
}

function dropResource(node: SimNode, resource: string): void {
  for (const [key, action] of recurringOperations(node)) {
    if (action.resource === resource) recurringOperations(node).delete(key);
  }
}

const cancelRecurringOperations = (node: SimNode): readonly ExecutorEvent[] =>
  [...recurringOperations(node).values()].map(({ resource, operation, interval }) => ({
    kind: 'request',
    request: { kind: 'cancel', resource, operation, interval },
  }));
