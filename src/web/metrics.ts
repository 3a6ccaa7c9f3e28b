/** Metrics in the OpenMetrics format. Gauges are computed at each request; counters follow the history. */
import { Counter, Gauge, Histogram, Registry } from 'prom-client';
import { getEnd } from '../core/rehearsal/timeline.ts';
import type { JournalEntry } from '../planning/history/history-entries.ts';
import { type GaugeValues, listExporterGauges, listGauges } from './gauges.ts';
import { readLoopDelays } from './loop-delays.ts';
import { METRICS, type MetricName } from './metric-definitions.ts';
import type { Services } from './services.ts';

const BUCKETS = [0.1, 0.5, 1, 5, 15, 60, 300];

export class Metrics {
  readonly #services: Services;
  readonly #operations = createHistogram('pacemaker_operation_seconds');
  readonly #transitionTimes = createHistogram('pacemaker_transition_seconds');
  readonly #transitions = createCounter('pacemaker_transitions');
  readonly #fencings = createCounter('pacemaker_fencing');
  readonly #interruptions = createCounter('pacemaker_interrupted_seconds');
  readonly #nearMisses = createCounter('pacemaker_near_misses');
  /** The counted near misses in the record. The events of a node that was away arrive behind later ones. */
  #countedNearMisses: ReadonlySet<string> = new Set();
  /** Earlier events are not counted. */
  readonly #startedAt: number;
  /** The id of the last counted entry of each kind. */
  readonly #countedIds = { fencing: 0, transition: 0 };

  constructor(services: Services) {
    this.#services = services;
    this.#startedAt = services.cluster.clock().now;
    for (const result of ['success', 'failed']) this.#transitions.inc({ result }, 0);
  }

  async respond(names: string | undefined): Promise<Response> {
    const state = await this.#services.cluster.readConfirmedState();
    const registry = new Registry();
    registry.setContentType(Registry.OPENMETRICS_CONTENT_TYPE as never);
    if (names === 'ha_cluster_exporter') addGauges(registry, listExporterGauges(state));
    else {
      const isIdle = state?.overview.resources.every(row => row.state !== 'busy') === true;
      this.#countEntries(isIdle);
      this.#countNearMisses();
      this.#services.cluster.emit('read');
      addGauges(registry, listGauges(state, this.#services.cluster.losses));
      addGauges(registry, [await readLoopDelays(this.#services.cluster)]);
      for (const metric of [
        this.#operations,
        this.#transitionTimes,
        this.#transitions,
        this.#fencings,
        this.#interruptions,
        this.#nearMisses,
      ])
        registry.registerMetric(metric);
    }
    return new Response(await registry.metrics(), { headers: { 'Content-Type': registry.contentType } });
  }

  /** The last transition can get more actions while the cluster is busy. */
  #countEntries(isIdle: boolean): void {
    for (const entry of this.#takeEntries('fencing', 0))
      this.#fencings.inc({ target: entry.subjects.join(), result: getResult(entry) });
    for (const entry of this.#takeEntries('transition', isIdle ? 0 : 1)) {
      this.#transitions.inc({ result: getResult(entry) });
      this.#transitionTimes.observe(Math.max(...entry.actions.map(getEnd)) / 1000);
      for (const { operation, durationMs } of entry.actions)
        this.#operations.observe({ operation }, durationMs / 1000);
      for (const { resource, durationMs } of entry.absences)
        this.#interruptions.inc({ resource }, durationMs / 1000);
    }
  }

  #countNearMisses(): void {
    const events = this.#services.history.journal.events
      .filter(event => event.kind === 'near-miss')
      .filter(({ time }) => time >= this.#startedAt);
    for (const { id, resource, node, operation } of events)
      if (!this.#countedNearMisses.has(id)) this.#nearMisses.inc({ resource, node, operation });
    this.#countedNearMisses = new Set(events.map(({ id }) => id));
  }

  /** The entries that are not counted yet, without the last `openCount` ones. */
  #takeEntries(kind: 'fencing' | 'transition', openCount: number): readonly JournalEntry[] {
    const entries = this.#services.history.journal.entries.filter(
      entry =>
        entry.kind === kind && entry.id > this.#countedIds[kind] && Date.parse(entry.time) >= this.#startedAt,
    );
    const taken = entries
      .slice(0, entries.length - openCount)
      .filter(({ actions }) => kind === 'fencing' || actions.length > 0);
    this.#countedIds[kind] = taken.at(-1)?.id ?? this.#countedIds[kind];
    return taken;
  }
}

const getResult = ({ isProblem }: JournalEntry): string => (isProblem ? 'failed' : 'success');

function describeMetric(name: MetricName) {
  const { help, labels } = METRICS[name];
  return { name, help, labelNames: [...labels] as string[], registers: [] };
}

const createCounter = (name: MetricName): Counter => new Counter(describeMetric(name));

const createHistogram = (name: MetricName): Histogram =>
  new Histogram({ ...describeMetric(name), buckets: BUCKETS });

function addGauges(registry: Registry, gauges: readonly GaugeValues[]): void {
  for (const { name, help, labels, samples } of gauges) {
    const gauge = new Gauge({
      name,
      help,
      labelNames: labels ?? Object.keys(samples[0]?.[0] ?? { none: '' }),
      registers: [registry],
    });
    for (const [labelValues, value] of samples) gauge.set(labelValues, Number(value));
  }
}
