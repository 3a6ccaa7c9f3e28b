/** Reads the `alerts` section: the agents that the cluster runs when an event occurs. */
import type { Duration } from '../base/time.ts';
import { seconds } from '../base/time.ts';
import { parseBoolean } from '../model/boolean.ts';
import { parseInterval } from '../model/interval.ts';
import { attribute, child, childrenNamed, type XmlElement } from '../xml/element.ts';
import { idIndexOf } from './id-index.ts';
import { type NvpairSetName, unpackNvpairs } from './nvpairs.ts';
import type { RuleContext } from './rules/context.ts';
import { sectionOf } from './sections.ts';

type AlertKind = 'node' | 'fencing' | 'resource' | 'attribute' | 'incident';

/** An alert agent with one of its recipients, or without any. */
export interface Alert {
  readonly id: string;
  readonly path: string;
  readonly recipient?: string;
  readonly recipientId?: string;
  readonly timeout: Duration;
  readonly timestampFormat: string;
  /** Instance attributes, which the agent gets as environment variables. */
  readonly parameters: ReadonlyMap<string, string>;
  readonly kinds: ReadonlySet<AlertKind>;
  /** Names of the node attributes that cause an alert; empty: all. */
  readonly attributeNames: ReadonlySet<string>;
}

const DEFAULT_TIMEOUT = seconds(30);
const DEFAULT_TIMESTAMP_FORMAT = '%H:%M:%S.%06N';

/** The enabled alerts in the order of the configuration. */
export function readAlerts(cib: XmlElement, context: RuleContext): readonly Alert[] {
  const section = sectionOf(cib, 'alerts');
  if (section === undefined) return [];
  const readPairs = (parent: XmlElement, setName: NvpairSetName): ReadonlyMap<string, string> =>
    unpackNvpairs(parent, { setName, context, ids: idIndexOf(cib) }).values;
  return childrenNamed(section, 'alert').flatMap(alert => {
    const meta = readPairs(alert, 'meta_attributes');
    if (!isEnabled(meta)) return [];
    const parameters = readPairs(alert, 'instance_attributes');
    const common = { id: attribute(alert, 'id') ?? '', path: attribute(alert, 'path') ?? '' };
    const recipients = childrenNamed(alert, 'recipient');
    if (recipients.length === 0)
      return [{ ...common, ...readFilter(alert, meta), ...readMeta(meta), parameters }];
    return recipients.flatMap(recipient => {
      const recipientMeta = new Map([...meta, ...readPairs(recipient, 'meta_attributes')]);
      if (!isEnabled(recipientMeta)) return [];
      return {
        ...common,
        ...readFilter(alert, recipientMeta),
        ...readMeta(recipientMeta),
        recipient: attribute(recipient, 'value') ?? '',
        recipientId: attribute(recipient, 'id') ?? '',
        parameters: new Map([...parameters, ...readPairs(recipient, 'instance_attributes')]),
      };
    });
  });
}

const isEnabled = (meta: ReadonlyMap<string, string>): boolean =>
  parseBoolean(meta.get('enabled') ?? 'true') === true;

function readMeta(meta: ReadonlyMap<string, string>): Pick<Alert, 'timeout' | 'timestampFormat'> {
  const timeout = parseInterval(meta.get('timeout') ?? '');
  return {
    timeout: timeout === undefined || timeout === 0 ? DEFAULT_TIMEOUT : timeout,
    timestampFormat: meta.get('timestamp-format') ?? DEFAULT_TIMESTAMP_FORMAT,
  };
}

const KINDS_BY_ELEMENT: ReadonlyMap<string, AlertKind> = new Map([
  ['select_nodes', 'node'],
  ['select_fencing', 'fencing'],
  ['select_resources', 'resource'],
  ['select_attributes', 'attribute'],
]);

const DEFAULT_KINDS: ReadonlySet<AlertKind> = new Set(['node', 'fencing', 'resource']);

/** Pacemaker's schema has no element that selects incidents, so a meta attribute does. */
function readFilter(
  alert: XmlElement,
  meta: ReadonlyMap<string, string>,
): Pick<Alert, 'kinds' | 'attributeNames'> {
  const select = child(alert, 'select');
  const kinds = new Set(select?.children.flatMap(({ name }) => KINDS_BY_ELEMENT.get(name) ?? []));
  if (parseBoolean(meta.get('incidents') ?? '') === true) kinds.add('incident');
  const attributes = select === undefined ? undefined : child(select, 'select_attributes');
  const names = attributes === undefined ? [] : childrenNamed(attributes, 'attribute');
  return {
    kinds: kinds.size === 0 ? DEFAULT_KINDS : kinds,
    attributeNames: new Set(names.flatMap(element => attribute(element, 'name') ?? [])),
  };
}

/** Tells a recipient from those of its alert that look the same, as two URLs on one host do without their keys. */
export function numberTwin<Entry>(entry: Entry, twins: readonly Entry[], shown: string): string {
  return twins.length > 1 ? `${shown} (${twins.indexOf(entry) + 1} of ${twins.length})` : shown;
}
