/** A cluster for the tests of the states of a service. */

import { instant } from '../../../src/core/base/time.ts';
import { formatServiceNotes, SERVICE_NOTES } from '../../../src/core/cib/service-notes.ts';
import { findCibChanges } from '../../../src/core/daemons/controller/dc/cib-changes.ts';
import { noteDeletedCrashes } from '../../../src/core/daemons/controller/dc/service-notes.ts';
import { followServices } from '../../../src/core/healing/follow-services.ts';
import { judgeServices } from '../../../src/core/health/service-states.ts';
import { schedule } from '../../../src/core/scheduler/schedule.ts';
import { readClusterStatus } from '../../../src/core/status/read-cluster-status.ts';
import {
  element,
  idOf,
  withAttribute,
  withChildren,
  type XmlElement,
} from '../../../src/core/xml/element.ts';
import { formatPrimitive, readStatedCluster } from './stated-cluster.ts';

export const BEGIN = 1_700_000_000;
export const formatShop = (monitor = 'interval="10s"') =>
  formatPrimitive('shop', {}, `<operations><op id="m" name="monitor" ${monitor}/></operations>`);

/** One node, on which the test states the results of `shop`. */
export class Shop {
  seconds = 0;
  #cib: XmlElement;
  #call = 0;
  #failures = 0;
  readonly #records = new Map<string, XmlElement>();

  constructor(resources = formatShop(), options = {}) {
    this.#cib = readStatedCluster({ resources, options, nodes: { n1: 'online' } }).cib;
    this.report('start');
  }

  get status() {
    return readClusterStatus({
      cib: this.#cib,
      now: instant((BEGIN + this.seconds) * 1000),
      hasOwnStatus: true,
    });
  }

  get service() {
    return [...judgeServices(this.status).values()][0];
  }

  #setChildren(name: string, change: (children: readonly XmlElement[]) => XmlElement[]): this {
    const visit = (xml: XmlElement) =>
      withChildren(xml, xml.name === name ? change(xml.children) : xml.children.map(visit));
    this.#cib = visit(this.#cib);
    return this;
  }

  report(operation: string, outcome: 'ok' | 'failed' | 'pending' = 'ok', call = ++this.#call): this {
    const [status, code] = { ok: [0, 0], failed: [0, 1], pending: [-1, 193] }[outcome];
    const [interval, key] = [operation === 'monitor' && outcome === 'failed' ? 10_000 : 0, `1:${call}:0:x`];
    const record = element('lrm_rsc_op', {
      id: outcome === 'failed' ? 'shop_last_failure_0' : 'shop_last_0',
      operation,
      interval,
      operation_key: `shop_${operation}_${interval}`,
      'op-digest': 'f2317cad3d54cec5d7d7aa7d0bf35cf8',
      'call-id': call,
      'op-status': status,
      'rc-code': code,
      'transition-key': key,
      'last-rc-change': BEGIN + this.seconds,
    });
    this.#records.set(idOf(record), record);
    if (outcome === 'failed') this.#failures += 1;
    const history = element(
      'lrm_resource',
      { id: 'shop', class: 'ocf', provider: 'pacemaker', type: 'Dummy' },
      [...this.#records.values()],
    );
    const count = element('nvpair', {
      id: 'f',
      name: 'fail-count-shop#monitor_10000',
      value: this.#failures,
    });
    return this.#setChildren('node_state', () => [
      element('lrm', {}, [element('lrm_resources', {}, [history])]),
      element('transient_attributes', {}, [element('instance_attributes', { id: 't' }, [count])]),
    ]);
  }

  noteCheck(state: string): this {
    return this.#setChildren('lrm_resources', ([history]) => [withAttribute(history, 'check', state)]);
  }

  reportNotRunning(): this {
    return this.report('monitor', 'failed').#setChildren('lrm_resource', ([start, failure]) => [
      start,
      withAttribute(failure, 'rc-code', '7'),
    ]);
  }

  /** As the DC does with each transition. */
  writeNotes(dc = 'n1', content = followServices(schedule(this.status)).notes): this {
    const notes = withAttribute(formatServiceNotes(content), 'dc', dc);
    return this.#setChildren('status', children => [
      ...children.filter(({ name }) => name !== SERVICE_NOTES),
      notes,
    ]);
  }

  /** As the expiry of a failure does, or a cleanup of all records. The DC observes that, with the node in this phase of its join. */
  deleteRecords(ids = [...this.#records.keys()], joinPhase = 'confirmed'): this {
    const before = this.#cib;
    for (const id of ids) this.#records.delete(id);
    this.#setChildren('lrm_resource', () => [...this.#records.values()]);
    const state = {
      cib: this.#cib,
      view: { peers: new Set(['n1']) },
      dcState: { joins: new Map([['n1', { phase: joinPhase }]]) },
      pendingWrites: new Map(),
      nextRequest: 0,
    };
    const turn = { state, env: { node: { name: 'n1' } }, effects: [] };
    noteDeletedCrashes(turn, before, findCibChanges(before, this.#cib));
    const added = turn.effects.flatMap(({ body }) => body.body.input.children[0].children);
    return this.#setChildren(SERVICE_NOTES, children => [...children, ...added]);
  }

  reboot(): this {
    this.#records.clear();
    return this.#setChildren('status', children =>
      children.map(xml =>
        xml.name === 'node_state' ? withChildren(withAttribute(xml, 'incarnation', 'next/1'), []) : xml,
      ),
    );
  }

  deleteMetaAttribute(id: string): this {
    const visit = (xml: XmlElement) =>
      withChildren(xml, xml.children.filter(part => idOf(part) !== id).map(visit));
    this.#cib = visit(this.#cib);
    return this;
  }

  wait(seconds: number): this {
    this.seconds += seconds;
    return this;
  }

  crashAndRestart(): this {
    return this.report('monitor', 'failed').writeNotes().report('start').writeNotes();
  }
}
