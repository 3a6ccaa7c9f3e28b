/** The part of the initial CIB that `--self-heal` adds. */
import { createAttributeSet } from '../../core/status/configuration/connection-element.ts';
import { element, idOf, withAttribute, withChildren, type XmlElement } from '../../core/xml/element.ts';

export interface CheckSettings {
  /** `check-restart` */
  readonly restartAfterMs: number | undefined;
  /** `check-timeout` */
  readonly timeoutMs?: number;
  /** Whether it has a `check-attribute`. No rule reads that. */
  readonly hasAttribute?: boolean;
}

export interface SelfHealSettings {
  /** By primitive: a type of `ocf:heartbeat`. The simulated agent behaves the same under each name. */
  readonly agents: Readonly<Record<string, string>>;
  /** The resources with a `self-heal=true` of their own. */
  readonly ownSettings: readonly string[];
  /** The primitives with a `check-url`. */
  readonly checks?: Readonly<Record<string, CheckSettings>>;
  /** The cluster has the same configuration without any `self-heal`, for the comparison. */
  readonly isOff?: boolean;
}

/** The timeout of starts and stops. It is longer than each monitor's interval, so that a crash is noticed while a start hangs. */
export const TIMEOUT_MS = 40_000;

const createMeta = (id: string, name: string, value: string): XmlElement =>
  createAttributeSet('meta_attributes', `${id}-healing`, [[name, value]]);

export const withOwnSetting = (resource: XmlElement): XmlElement =>
  withChildren(resource, [...resource.children, createMeta(idOf(resource) ?? '', 'self-heal', 'true')]);

export const formatAttributeName = (id: string): string => `${id}-serves`;

const createCheck = (id: string, { restartAfterMs, timeoutMs, hasAttribute }: CheckSettings): XmlElement =>
  createAttributeSet('meta_attributes', `${id}-check`, [
    ['check-url', `http://127.0.0.1/${id}`],
    ['check-restart', `${restartAfterMs ?? 0}ms`],
    ...(timeoutMs === undefined ? [] : [['check-timeout', `${timeoutMs}ms`] as const]),
    ...(hasAttribute ? [['check-attribute', formatAttributeName(id)] as const] : []),
  ]);

export function configureHealing(xml: XmlElement, settings: SelfHealSettings): XmlElement {
  const id = idOf(xml) ?? '';
  const children = xml.children.map(child => configureHealing(child, settings));
  if (xml.name === 'configuration')
    children.push(element('op_defaults', {}, [createMeta('operations', 'timeout', `${TIMEOUT_MS}ms`)]));
  const check = xml.name === 'primitive' ? settings.checks?.[id] : undefined;
  if (check !== undefined) children.push(createCheck(id, check));
  const type = settings.agents[id];
  const changed = withChildren(
    type === undefined ? xml : withAttribute(withAttribute(xml, 'provider', 'heartbeat'), 'type', type),
    children,
  );
  return settings.ownSettings.includes(id) && !settings.isOff ? withOwnSetting(changed) : changed;
}
