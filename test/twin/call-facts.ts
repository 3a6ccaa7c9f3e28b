/** The facts about the calls of agents in one step: which calls, their environment and input, and their order. */
import { attribute, idOf, walk, type XmlElement } from '../../src/core/xml/element.ts';
import type { Call } from './cluster.ts';
import type { Facts } from './facts.ts';
import { maskText, maskValue } from './mask.ts';
import { readInterval } from './perform.ts';

const CHANGES = /^(?:start|stop|promote|demote|migrate_to|migrate_from)$/;
/** Variables that only the systemd of Debian 13 sets. */
const NEWER_SYSTEMD = /^(?:MEMORY_PRESSURE_\w+|USER)$/;
const ALERT_KEYS = ['node', 'rsc', 'task', 'interval', 'rc', 'attribute_name', 'attribute_value'];

export function addCallFacts(facts: Facts, calls: readonly Call[], cib: XmlElement | undefined): void {
  const lists: Record<string, string[]> = {};
  for (const call of calls.filter(call => !isPassingMonitor(call, calls))) {
    const [list, action] = classifyCall(call);
    const name = `${call.node} ${call.subject}`;
    const entry = `${action}=${call.result ?? 'unfinished'}`;
    const entries = lists[`${name} ${list}`] ?? [];
    lists[`${name} ${list}`] = entries;
    const count = entries.filter(other => other === entry).length;
    if (count === 0 || list !== 'checks') entries.push(entry);
    if (list !== 'actions') entries.sort();
    facts.set(
      `call ${name} ${entry}${count === 0 || list === 'checks' ? '' : `#${count + 1}`}`,
      readCall(call),
    );
  }
  facts.set(
    'calls',
    Object.fromEntries(Object.entries(lists).map(([name, entries]) => [name, entries.join(', ')])),
  );
  if (cib !== undefined) facts.set('order', readOrder(calls, cib));
}

/** A successful monitor between two changes of its resource runs only if it is faster than the abort of its transition. */
function isPassingMonitor(call: Call, calls: readonly Call[]): boolean {
  const { kind, action, result = '', node, subject, begin } = call;
  if (kind !== 'resource' || action !== 'monitor' || !/^[08]$/.test(result)) return false;
  const changes = calls.filter(
    other => other.node === node && other.subject === subject && CHANGES.test(other.action),
  );
  return changes.some(other => other.begin < begin) && changes.some(other => other.begin > begin);
}

/** `actions` count with their order, `alerts` with their number. Of `checks`, which are repeated, only the kinds count. */
function classifyCall(call: Call): readonly [list: 'actions' | 'checks' | 'alerts', action: string] {
  const { kind, action, environment } = call;
  if (kind === 'alert')
    return [
      'alerts',
      maskText([action, ...ALERT_KEYS.flatMap(key => environment[`CRM_alert_${key}`] ?? [])].join(' ')),
    ];
  if (kind === 'fence') {
    const target = /^nodename=(.*)/m.exec(call.input)?.[1];
    return [
      /^(?:on|off|reboot)$/.test(action) ? 'actions' : 'checks',
      target ? `${action} ${target}` : action,
    ];
  }
  if (action === 'monitor') return ['checks', `monitor ${readInterval(call)}`];
  if (action !== 'notify') return ['actions', action];
  return [
    'actions',
    `${environment.OCF_RESKEY_CRM_meta_notify_type}-${environment.OCF_RESKEY_CRM_meta_notify_operation}`,
  ];
}

/** The instances of an anonymous clone get their numbers anew in each transition, in the order of the status section. */
function maskInstances(name: string, value: string): string {
  if (name === 'OCF_RESKEY_CRM_meta_clone') return 'N';
  if (!/_notify_.*_(?:resource|uname)$/.test(name) || value.trim() === '') return value;
  return value.replace(/:\d+/g, ':N').split(' ').sort().join(' ');
}

function readCall({ environment, input }: Call): Readonly<Record<string, string>> {
  const isAnonymous = environment.OCF_RESKEY_CRM_meta_globally_unique === 'false';
  const lines = input.split('\n').filter(line => line !== '');
  return Object.fromEntries([
    ...Object.entries(environment)
      .filter(([name]) => !NEWER_SYSTEMD.test(name))
      .map(([name, value]) => [name, maskValue(name, isAnonymous ? maskInstances(name, value) : value)]),
    ...lines.map(line => `input ${maskText(line)}`.split(/=(.*)/, 2)),
  ]);
}

const findPrimitive = ({ subject }: Call): string => subject.replace(/:\d+$/, '');
const isCloned = ({ environment }: Call): boolean => 'OCF_RESKEY_CRM_meta_clone_max' in environment;

/**
 * The order counts where the configuration demands one: among the actions of one resource on different nodes, and between
 * the resources of a group or an order constraint. Everything else runs side by side.
 */
function readOrder(calls: readonly Call[], cib: XmlElement): Readonly<Record<string, string>> {
  const changes = calls.filter(call => call.kind === 'resource' && CHANGES.test(call.action));
  const order: Record<string, string> = {};
  const compare = (
    first: string,
    firstAction: string,
    second: string,
    thenAction: string,
    isLocal: boolean,
  ) => {
    const select = (id: string, action: string) =>
      changes.filter(call => findPrimitive(call) === id && call.action === action);
    for (const earlier of select(first, firstAction)) {
      for (const later of select(second, thenAction)) {
        if (earlier.node !== later.node && isLocal && isCloned(earlier) && isCloned(later)) continue;
        const name = `${firstAction} ${first} ${earlier.node} before ${thenAction} ${second} ${later.node}`;
        if ((earlier.end ?? Infinity) < later.begin) order[name] = 'yes';
        else order[name] ??= 'no';
      }
    }
  };
  for (const id of new Set(changes.map(findPrimitive)))
    for (const [first, second] of OWN_ORDERS) compare(id, first, id, second, false);
  for (const { first, second, firstAction, thenAction, isSymmetrical } of listOrderings(cib)) {
    compare(first, firstAction, second, thenAction, true);
    if (isSymmetrical) compare(second, INVERSE[thenAction] ?? '', first, INVERSE[firstAction] ?? '', true);
  }
  return order;
}

const OWN_ORDERS = [
  ['stop', 'start'],
  ['demote', 'promote'],
  ['migrate_to', 'migrate_from'],
  ['migrate_from', 'stop'],
] as const;
const INVERSE: Readonly<Record<string, string>> = {
  start: 'stop',
  stop: 'start',
  promote: 'demote',
  demote: 'promote',
};

/** With `require-all=false`, the second resource waits only for the fastest instance of the first. */
const isFixedOrder = (element: XmlElement): boolean =>
  element.name === 'rsc_order' &&
  attribute(element, 'kind') !== 'Serialize' &&
  attribute(element, 'require-all') !== 'false';

function* listOrderings(cib: XmlElement) {
  const elements = [...walk(cib.children.find(({ name }) => name === 'configuration') ?? cib)];
  const listPrimitives = (id: string | undefined): readonly string[] =>
    elements
      .filter(element => idOf(element) === id)
      .flatMap(element => [...walk(element)].filter(({ name }) => name === 'primitive'))
      .map(primitive => idOf(primitive) ?? '');
  for (const element of elements) {
    if (element.name === 'group') {
      const members = listPrimitives(idOf(element));
      if ([...walk(element)].some(pair => attribute(pair, 'name') === 'ordered')) continue;
      for (const [index, second] of members.slice(1).entries())
        yield {
          first: members[index] ?? '',
          second,
          firstAction: 'start',
          thenAction: 'start',
          isSymmetrical: true,
        };
    } else if (isFixedOrder(element)) {
      const firstAction = attribute(element, 'first-action') ?? 'start';
      const thenAction = attribute(element, 'then-action') ?? firstAction;
      const isSymmetrical = attribute(element, 'symmetrical') !== 'false';
      for (const first of listPrimitives(attribute(element, 'first') ?? ''))
        for (const second of listPrimitives(attribute(element, 'then') ?? ''))
          yield { first, second, firstAction, thenAction, isSymmetrical };
    }
  }
}
