/** Answers the questions and requests of the page from a model, in place of a server. */
import { instant } from '../core/base/time.ts';
import { createOverview } from '../core/health/overview.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import type { XmlElement } from '../core/xml/element.ts';
import { formatXml } from '../core/xml/format.ts';
import { type Backend, publish, type RequestOptions } from '../page/data/live.ts';
import { type Change, createRequest } from '../planning/change.ts';
import { answer, Planner } from '../planning/planner.ts';
import { type Model, PaperModel } from './models.ts';

export class LocalBackend implements Backend {
  readonly model: Model;
  readonly #planner: Planner;
  #shownCib: XmlElement | undefined;

  constructor(model: Model) {
    this.model = model;
    this.#planner = new Planner(this.#input);
  }

  /** The browser paints between two questions. */
  readonly query: Backend['query'] = async (kind, argument) => {
    await new Promise(resolve => setTimeout(resolve));
    this.#planner.update(this.#input);
    return answer(this.#planner, kind, argument);
  };

  async request<Reply>(line: string, { query = {}, body }: RequestOptions = {}): Promise<Reply> {
    if (line === 'GET history') return this.model.journal.entries as Reply;
    if (line === 'POST changes') return this.#commit(body as Change, query) as Reply;
    if (line.endsWith('/replay'))
      return this.#replay(Number(line.split('/')[1]), query.configuration) as Reply;
    throw new Error('The playground has no agents. Use a recipe or the text.');
  }

  /** Shows the present state of the model. */
  publish(): void {
    const { cib, now, journal } = this.model;
    const overview = cib !== this.#shownCib && {
      overview: createOverview(readClusterStatus(this.#input), []),
    };
    this.#shownCib = cib;
    publish({ connection: 'live', time: now, revision: journal.revision, ...overview });
  }

  get #input() {
    return { cib: this.model.cib, now: this.model.now, sanitized: this.model instanceof PaperModel };
  }

  async #commit(change: Change, { plan: onlyPlan, token }: Partial<Record<string, string>>) {
    const { steps = [] } = change;
    const { plan, write } = await this.query('prepare', {
      ...change,
      durations: this.model.journal.durations,
    });
    if (steps.some(({ verb }) => verb === 'restart'))
      throw new Error('In the playground, commit a stop and then a start');
    if (onlyPlan !== undefined) return { plan };
    if ((token ?? plan.token) !== plan.token)
      throw new Error('The cluster has changed since the plan was made');
    for (const request of [write, ...steps.map(step => createRequest(step, this.model.now))]) {
      const reply = request && this.model.request(request);
      if (reply?.ok === false) throw new Error(reply.message);
    }
    this.publish();
    return { plan };
  }

  #replay(id: number, configuration: string | undefined) {
    const [cib, entry] = [
      this.model.inputs.get(id),
      this.model.journal.entries.find(other => other.id === id),
    ];
    if (cib === undefined || entry === undefined)
      throw new Error('The CIB of this transition is no longer saved');
    return this.query('replay', {
      xml: formatXml(cib),
      now: instant(Date.parse(entry.time)),
      usesPresent: configuration === 'present',
    });
  }
}
