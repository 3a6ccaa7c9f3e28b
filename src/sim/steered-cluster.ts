/** A simulated cluster that its caller advances step by step: for the playground and for tests of clients. */
import { sectionOf } from '../core/cib/sections.ts';
import type { ClientReply, ClientRequest } from '../core/messages/client.ts';
import { nodeId, nodeName } from '../core/model/names.ts';
import { attribute, childrenNamed, idOf, type XmlElement } from '../core/xml/element.ts';
import { drawSettings, type Settings } from './settings.ts';
import { NO_FAILURES } from './world/agents.ts';
import type { SimNode } from './world/node.ts';
import { World } from './world/world.ts';

const REPLY_TIMEOUT_MS = 120_000;
const NO_REPLY: ClientReply = { ok: false, refusal: 'not-connected', message: 'pacemakerd does not answer' };

export class SteeredCluster {
  readonly world: World;
  /** Called after each event of the simulation. */
  readonly observers = new Set<() => void>();

  /**
   * Without a CIB, the seed also selects the configuration. Agents and devices do not fail by themselves. A world in the
   * place of the seed has its own settings.
   */
  constructor(origin: number | World, cib?: XmlElement) {
    this.world = origin instanceof World ? origin : createCalmWorld(origin, cib);
    for (const node of this.world.nodes) node.powerOn();
  }

  /** Advances the virtual time, at most until the condition holds. */
  run(durationMs: number, isDone: () => boolean = () => false): void {
    let isOver = false;
    this.world.queue.schedule(durationMs, () => {
      isOver = true;
    });
    while (!isOver && !isDone() && this.world.queue.runNext())
      for (const observe of this.observers) observe();
  }

  /** Advances the virtual time until the reply arrives. */
  request(
    { supervisor }: SimNode,
    request: ClientRequest,
    user = 'root',
    client = 'pacemaker-web',
  ): ClientReply {
    if (supervisor?.isStarted !== true) return NO_REPLY;
    const replies: ClientReply[] = [];
    supervisor.request(request, client, reply => replies.push(reply === 'lost' ? NO_REPLY : reply), user);
    if (replies.length === 0) this.run(REPLY_TIMEOUT_MS, () => replies.length > 0);
    return replies[0] ?? NO_REPLY;
  }
}

/** The copy of the CIB in a node's `pacemakerd`. */
export const readCib = ({ supervisor }: SimNode): XmlElement | undefined => supervisor?.process.state.cib.cib;

const listMembers = (cib: XmlElement) =>
  childrenNamed(sectionOf(cib, 'nodes') ?? cib, 'node')
    .filter(node => attribute(node, 'type') !== 'remote')
    .map(node => ({ id: nodeId(idOf(node) ?? ''), name: nodeName(attribute(node, 'uname') ?? '') }));

function createCalmWorld(seed: number, cib: XmlElement | undefined): World {
  const cluster = cib && { cib, members: listMembers(cib) };
  return new World({
    settings: createCalmSettings(seed, cluster?.members.length),
    ...(cluster && { cluster }),
  });
}

export function createCalmSettings(seed: number, nodes: number | undefined): Settings {
  const drawn = drawSettings(seed, nodes);
  return {
    ...drawn,
    quorum: { votes: drawn.quorum.votes.map(() => 1), option: drawn.nodes === 2 ? 'two-node' : 'none' },
    times: { ...drawn.times, base: 1, jitter: 4, slowShare: 0, detectionTime: 3000 },
    diskDelay: 10,
    agents: { ...drawn.agents, ...NO_FAILURES, monitor: 40, start: 900, stop: 400 },
    fencing: {
      ...drawn.fencing,
      duration: 2000,
      slowShare: 0,
      hangShare: 0,
      failureShare: 0,
      lostReplyShare: 0,
    },
    faults: {
      'crash-node': 2,
      isolate: 1,
      partition: 1,
      'heal-network': 4,
      'end-service': 3,
      'crash-pacemakerd': 1,
    },
    faultInterval: 20_000,
    longActions: [],
    watchdogs: false,
    fabricFencing: false,
    encodeMessages: false,
  };
}
