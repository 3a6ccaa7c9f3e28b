/** Answers the questions and requests of the page from a model, in place of a server. */

import { ProcedureRuns } from '../client/procedure-runs.ts';
import { instant } from '../core/base/time.ts';
import { measureDowntime } from '../core/events/downtime.ts';
import { createOverview } from '../core/health/overview.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import type { XmlElement } from '../core/xml/element.ts';
import { formatXml } from '../core/xml/format.ts';
import { type Backend, publish, type RequestOptions } from '../page/data/live.ts';
import { type Change, createRequest } from '../planning/change.ts';
import { answer, Planner } from '../planning/planner.ts';
import type { ProcedureRequest } from '../planning/procedures/stage.ts';
import { showFindings } from '../planning/risks/finding.ts';
import { findRouting, listDowntimeParts } from '../planning/services/service-facts.ts';
import { type Model, PaperModel } from './models.ts';

export class LocalBackend implements Backend {
  readonly model: Model;
  readonly #planner: Planner;
  readonly #runs = new ProcedureRuns();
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
    if (line === 'GET incidents') return this.model.journal.incidents as Reply;
    const [method, section, id = '', verb] = line.split(/[ /]/);
    if (verb === 'downtime') return this.#measureDowntime(id) as Reply;
    if (verb === 'drain') return this.#begin({ kind: verb, node: id }, query) as Reply;
    if (line === 'POST cluster/rebalance')
      return this.#begin({ kind: 'rebalance', services: [] }, query) as Reply;
    if (verb === 'switchover')
      return this.#begin({ kind: verb, resource: id, node: query.node }, query) as Reply;
    if (section === 'procedures' && method === 'GET')
      return this.#runs.read(id, this.model.journal.events) as Reply;
    if (section === 'procedures') return this.#runs.interrupt(id) as Reply;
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
    const { write, steps, ...judged } = await this.query('prepare', {
      ...change,
      deletesAtOnce: true,
      durations: this.model.journal.durations,
    });
    const plan = showFindings(judged);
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

  async #begin(request: ProcedureRequest, { plan: onlyPlan }: Partial<Record<string, string>>) {
    const planned = await this.query('procedurePlan', { request, durations: this.model.journal.durations });
    if (onlyPlan !== undefined) return planned;
    if (this.#runs.isBusy) throw new Error('Another switchover, drain or rebalancing is running');
    const run = this.#runs.start(`${Date.now()}`, request, {
      readInput: async () => this.#input,
      request: async body => {
        const reply = this.model.request(body);
        this.publish();
        return reply;
      },
      sleep: milliseconds => new Promise(resolve => setTimeout(resolve, milliseconds)),
      elapsedMs: () => this.model.now,
    });
    return { ...planned, run };
  }

  #measureDowntime(id: string) {
    const status = readClusterStatus(this.#input);
    const parts = listDowntimeParts(status, id);
    return measureDowntime(this.model.journal.events, parts, this.model.now, findRouting(status, id));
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
