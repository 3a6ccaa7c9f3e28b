/** Faults that end by themselves, and the people who meet them. For the seeds and for the sweep. */
import type { ClientRequest } from '../../core/messages/client.ts';
import { type NodeName, nodeName, stripInstanceNumber } from '../../core/model/names.ts';
import { createAttributeSet } from '../../core/status/configuration/connection-element.ts';
import { element } from '../../core/xml/element.ts';
import { sendToNode } from '../clients.ts';
import { findDc } from '../world/dc.ts';
import type { Defect } from '../world/defects.ts';
import type { RemoteHost } from '../world/remote/host.ts';
import type { World } from '../world/world.ts';
import type { HealingJudge } from './healing-judge.ts';

export interface Stage {
  readonly world: World;
  readonly healing: HealingJudge;
}

interface Breakage extends Omit<Defect, 'until'> {
  readonly durationMs: number;
}

/** A person acts within this time, if the service is down by then. */
const RESPONSE_MS = 120_000;
const REPAIR_MS = 90_000;
const LIFETIME_MS = 3000;

export function requestUntilAccepted(world: World, request: ClientRequest): void {
  sendToNode(findDc(world) ?? world.node(0), request, reply => {
    if (reply === 'lost' || !reply.ok) world.queue.schedule(1000, () => requestUntilAccepted(world, request));
  });
}

export function crashCopy(world: World, service: string, node: NodeName): void {
  world.note(`${service} crashes on ${node}`);
  world.notifyCheckers(checker => checker.faultInjected('end-service'));
  world.truth.set(service, node, undefined);
  world.notifyCheckers(checker => checker.serviceChanged(service));
  world.findNode(node)?.executor?.watches.handleEnd(service);
}

/** As after a bad release, the service ends within seconds of each start: on one node, or on all. */
export function keepCrashing({ world, healing }: Stage, { service, node, durationMs }: Breakage): void {
  healing.busyUntil = Math.max(healing.busyUntil, world.now + durationMs);
  for (let delayMs = 0; delayMs < durationMs; delayMs += LIFETIME_MS)
    world.queue.schedule(delayMs, () => {
      for (const host of [...world.truth.activeOn(service).keys()])
        if (host === (node ?? host)) crashCopy(world, service, host);
    });
}

/** The service ends where it has the defect; for a defect of the promotion, only its promoted copy. */
export function breakService({ world }: Pick<Stage, 'world'>, { durationMs, ...breakage }: Breakage): Defect {
  const defect = { ...breakage, until: world.now + durationMs };
  world.note(`defect ${JSON.stringify(defect)}`);
  world.defects.push(defect);
  world.notifyCheckers(checker => checker.faultInjected('end-service'));
  for (const service of world.truth.services().filter(id => stripInstanceNumber(id) === defect.service)) {
    for (const [node, role] of [...world.truth.activeOn(service)]) {
      if (node !== (defect.node ?? node) || (defect.actions?.includes('promote') && role !== 'promoted'))
        continue;
      crashCopy(world, service, node);
    }
  }
  return defect;
}

/** The daemon of the remote node restarts, and refuses all connections for a while. */
export function refuseConnections({ world, healing }: Stage, host: RemoteHost, durationMs: number): void {
  host.note(`refuses connections for ${durationMs} ms`);
  world.notifyCheckers(checker => checker.remoteFaultInjected());
  host.wrongKeyUntil = world.now + durationMs;
  healing.busyUntil = Math.max(healing.busyUntil, host.wrongKeyUntil);
  host.endDaemon();
  world.notifyCheckers(checker => checker.hostChanged());
}

/** The service cannot start. A person removes the cause, and starts it on this node without the cluster. */
export function startByHand(stage: Stage, service: string, node: string): void {
  const { world } = stage;
  const defect = breakService(stage, { service, actions: ['start'], durationMs: RESPONSE_MS });
  actWhenDown(stage, defect, () => {
    world.note(`a person starts ${service} on ${node}`);
    defect.until = world.now;
    if (!stage.healing.hasRoom(service, node)) {
      stage.healing.misplaced.add({ resource: service, node });
      world.notifyCheckers(checker => checker.copyMisplaced(service, node));
    }
    world.truth.set(service, nodeName(node), 'started');
    world.notifyCheckers(checker => checker.serviceChanged(service));
  });
}

/** The service cannot start. A person stops its resource, repairs it, and starts the resource without a cleanup. */
export function stopForRepair(stage: Stage, service: string): void {
  const { world } = stage;
  const defect = breakService(stage, { service, actions: ['start'], durationMs: RESPONSE_MS });
  const setRole = (role: 'Started' | 'Stopped'): void => {
    world.note(`a person sets target-role=${role} for ${service}`);
    const meta = createAttributeSet('meta_attributes', `${service}-meta`, [['target-role', role]]);
    const input = element('primitive', { id: service }, [meta]);
    requestUntilAccepted(world, { kind: 'cib', operation: 'modify', section: 'resources', input });
  };
  actWhenDown(stage, defect, () => {
    setRole('Stopped');
    defect.until = world.now + REPAIR_MS;
    world.queue.schedule(REPAIR_MS, () => setRole('Started'));
  });
}

/** The data of a service are damaged. If the configuration promises that it stays down, a person works on them without any command. */
export function repairByHand(stage: Stage, service: string, durationMs = RESPONSE_MS): void {
  const { world, healing } = stage;
  const defect = breakService(stage, { service, actions: ['start'], durationMs });
  const look = (): void => {
    if (healing.staysDown(service)) healing.repairs.begin(service);
    else if (world.now < defect.until) world.queue.schedule(1000, look);
  };
  look();
}

/** Only during a pause before a retry: nothing but its probes can notice a start by hand. */
function actWhenDown(stage: Stage, defect: Defect, act: () => void): void {
  const { world, healing } = stage;
  const isPause = healing.rests.isIdle && healing.rests.last !== undefined;
  if (isPause && world.truth.activeOn(defect.service).size === 0 && healing.expectsRetry(defect.service))
    act();
  else if (world.now < defect.until) world.queue.schedule(1000, () => actWhenDown(stage, defect, act));
}
