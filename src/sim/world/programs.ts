/** How the programs of the services answer a `check-url`. Their agents notice none of this. */
import type { NodeName } from '../../core/model/names.ts';
import { REQUEST_TIMEOUT, type UrlAnswer } from '../../core/model/url-check.ts';
import type { World } from './world.ts';

export interface Ailment {
  readonly service: string;
  /** `frozen` ends with the process. `erring` outlasts a restart, like a lost database. */
  readonly symptom: 'frozen' | 'erring';
  /** Absent: on all nodes. */
  readonly node?: NodeName | undefined;
  readonly durationMs: number;
}

const ANSWER_MS = 5;

const ANSWERS = {
  well: { kind: 'serves', text: '127.0.0.1:80 answers with the status 200' },
  erring: { kind: 'error', text: '127.0.0.1:80 answers with the status 503' },
  frozen: { kind: 'silent', text: '127.0.0.1:80 does not answer within 10 s' },
  absent: { kind: 'silent', text: '127.0.0.1:80 refuses the connection' },
} as const satisfies Readonly<Record<string, UrlAnswer>>;

export class Programs {
  readonly #world: World;
  /** `processes` has the number of the start for each node on which the service was active at the begin. */
  readonly #ailments: (Ailment & {
    readonly until: number;
    readonly processes: ReadonlyMap<NodeName, number>;
  })[] = [];

  constructor(world: World) {
    this.#world = world;
  }

  afflict(ailment: Ailment): void {
    const { truth, now } = this.#world;
    const { service, symptom, node = 'all nodes', durationMs } = ailment;
    this.#world.note(`${service} is ${symptom} on ${node} for ${durationMs} ms`);
    const nodes = [...truth.activeOn(service).keys()];
    const processes = new Map(nodes.map(name => [name, truth.countStarts(service, name)]));
    this.#ailments.push({ ...ailment, until: now + durationMs, processes });
  }

  /** The caller runs `deliver` after the delay, if its daemon still exists. */
  request(service: string, node: NodeName): { readonly delay: number; readonly deliver: () => UrlAnswer } {
    const condition = this.#findCondition(service, node);
    const deliver = (): UrlAnswer => {
      this.#world.notifyCheckers(checker => checker.urlAnswered(service, node, ANSWERS[condition]));
      return ANSWERS[condition];
    };
    return { delay: condition === 'frozen' ? REQUEST_TIMEOUT : ANSWER_MS, deliver };
  }

  #findCondition(service: string, node: NodeName): keyof typeof ANSWERS {
    const { truth, now } = this.#world;
    if (truth.roleOn(service, node) === undefined) return 'absent';
    const ailment = this.#ailments.findLast(
      entry =>
        entry.service === service &&
        (entry.node ?? node) === node &&
        now < entry.until &&
        (entry.symptom === 'erring' || entry.processes.get(node) === truth.countStarts(service, node)),
    );
    return ailment?.symptom ?? 'well';
  }
}
