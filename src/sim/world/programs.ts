/** How the programs of the services answer a `check-url`. Their agents notice none of this. */
import { formatSeconds } from '../../core/base/duration-text.ts';
import type { NodeName } from '../../core/model/names.ts';
import type { UrlAnswer, UrlRequest } from '../../core/model/url-check.ts';
import type { World } from './world.ts';

export interface Ailment {
  readonly service: string;
  /** `frozen` ends with the process. The others outlast a restart, like a fault of the database; `slow` answers after `SLOW_ANSWER_MS`. */
  readonly symptom: 'frozen' | 'erring' | 'slow';
  /** Absent: on all nodes. */
  readonly node?: NodeName | undefined;
  readonly durationMs: number;
}

const ANSWER_MS = 5;
const SLOW_ANSWER_MS = 12_000;

/** The caller runs `deliver` after the delay, if its daemon still exists. */
interface Outcome {
  readonly delay: number;
  readonly deliver: () => UrlAnswer;
}

const ANSWERS = {
  well: { kind: 'serves', text: '127.0.0.1:80 answers with the status 200' },
  erring: { kind: 'error', text: '127.0.0.1:80 answers with the status 503' },
  absent: { kind: 'silent', text: '127.0.0.1:80 refuses the connection' },
} as const satisfies Readonly<Record<string, UrlAnswer>>;

export class Programs {
  readonly #world: World;
  /** `processes` has the number of the start for each node on which the service was active at the begin. */
  readonly #ailments: (Ailment & {
    readonly until: number;
    readonly processes: ReadonlyMap<NodeName, number>;
  })[] = [];
  readonly #lastRequests = new Map<string, object>();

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

  /** Returns the outcomes of the request, as `host/executor/request-url.ts` would report them. */
  request(service: string, node: NodeName, { timeoutMs, waitMs }: UrlRequest): readonly Outcome[] {
    // An executor ignores the outcomes of a request that it has replaced, so the checkers must not count them.
    const [place, token] = [`${service} ${node}`, {}];
    this.#lastRequests.set(place, token);

    const createOutcome = (delay: number, answer: UrlAnswer, isLate = false): Outcome => ({
      delay,
      deliver: () => {
        if (this.#lastRequests.get(place) === token)
          this.#world.notifyCheckers(checker => checker.urlAnswered(service, node, answer, isLate));
        return answer;
      },
    });

    const condition = this.#findCondition(service, node);
    if (condition !== 'frozen' && condition !== 'slow') return [createOutcome(ANSWER_MS, ANSWERS[condition])];

    const text = `127.0.0.1:80 does not answer within ${formatSeconds(timeoutMs)}`;
    const isAnswered = condition === 'slow' && SLOW_ANSWER_MS < waitMs;
    const endMs = isAnswered ? SLOW_ANSWER_MS : waitMs;
    const overdueCount = waitMs > timeoutMs ? Math.floor(endMs / timeoutMs) : 0;
    return [
      ...Array.from({ length: overdueCount }, (_, i) =>
        createOutcome((i + 1) * timeoutMs, { kind: 'overdue', text }),
      ),
      createOutcome(endMs, isAnswered ? ANSWERS.well : { kind: 'silent', text }, overdueCount > 0),
    ];
  }

  #findCondition(service: string, node: NodeName): keyof typeof ANSWERS | Ailment['symptom'] {
    const { truth, now } = this.#world;
    if (truth.roleOn(service, node) === undefined) return 'absent';
    const ailment = this.#ailments.findLast(
      entry =>
        entry.service === service &&
        (entry.node ?? node) === node &&
        now < entry.until &&
        (entry.symptom !== 'frozen' || entry.processes.get(node) === truth.countStarts(service, node)),
    );
    return ailment?.symptom ?? 'well';
  }
}
