import { attribute, element, type XmlElement } from '../../xml/element.ts';

/** Creates a set such as `meta_attributes`. */
export const createAttributeSet = (
  setName: string,
  id: string,
  pairs: readonly (readonly [name: string, value: string | undefined])[],
): XmlElement =>
  element(
    setName,
    { id },
    pairs.flatMap(([name, value]) =>
      value === undefined ? [] : element('nvpair', { id: `${id}-${name}`, name, value }),
    ),
  );

interface ConnectionSpec {
  /** Name of the remote or guest node. */
  readonly name: string;
  readonly container?: string | undefined;
  readonly migratable?: string | undefined;
  readonly managed?: string | undefined;
  readonly startTimeout?: string | undefined;
  readonly server?: string | undefined;
  readonly port?: string | undefined;
}

/** Creates the connection resource of a guest node, which is not configured. */
export function createConnectionElement(spec: ConnectionSpec): XmlElement {
  const { name, server, port, startTimeout } = spec;
  const children = [
    createAttributeSet('meta_attributes', `${name}-meta_attributes`, [
      ['internal-rsc', 'true'],
      ['container', spec.container],
      ['allow-migrate', spec.migratable],
      ['is-managed', spec.managed],
    ]),
  ];
  if (port !== undefined || server !== undefined) {
    const parameters = [['addr', server] as const, ['port', port] as const];
    children.push(createAttributeSet('instance_attributes', `${name}-instance_attributes`, parameters));
  }
  const operations = [
    element('op', { id: `${name}-monitor-30s`, interval: '30s', name: 'monitor', timeout: '30s' }),
  ];
  if (startTimeout !== undefined) {
    operations.push(
      element('op', { id: `${name}-start-0`, interval: '0', name: 'start', timeout: startTimeout }),
    );
  }
  children.push(element('operations', {}, operations));
  return element('primitive', { id: name, class: 'ocf', provider: 'pacemaker', type: 'remote' }, children);
}

/** Creates the connection of the guest node that a resource defines by its meta-attribute `remote-node`, if any. */
export function createGuestConnection(resource: XmlElement): XmlElement | undefined {
  const meta = new Map<string, string>();
  for (const set of resource.children) {
    if (set.name !== 'meta_attributes') continue;
    for (const child of set.children) {
      const name = attribute(child, 'name');
      const value = attribute(child, 'value');
      if (name !== undefined && value !== undefined) meta.set(name, value);
    }
  }
  const guestNode = meta.get('remote-node');
  if (guestNode === undefined) return undefined;
  return createConnectionElement({
    name: guestNode,
    container: attribute(resource, 'id'),
    migratable: meta.get('remote-allow-migrate'),
    managed: meta.get('is-managed'),
    startTimeout: meta.get('remote-connect-timeout') ?? '60s',
    server: meta.get('remote-addr'),
    port: meta.get('remote-port'),
  });
}
