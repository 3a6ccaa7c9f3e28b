import { attribute, element, type XmlElement } from '../../xml/element.ts';
import { formatXml } from '../../xml/format.ts';
import { parseXml } from '../../xml/parse.ts';

/** Parameters that the cluster sets whenever it runs a fence agent. */
const CLUSTER_PARAMETERS: ReadonlySet<string> = new Set(['action', 'plug', 'port']);
const DEFAULT_TIMEOUT = '20s';

/**
 * Adapts the metadata of a fence agent to its use as a resource, like Pacemaker: the cluster itself sets some parameters, and
 * it starts and stops a device without the agent. Text that is not XML stays as it is.
 */
export function amendFenceMetadata(text: string): string {
  const parsed = parseXml(text);
  return parsed.ok ? formatXml(amendElement(parsed.root), { pretty: true }) : text;
}

function amendElement(part: XmlElement): XmlElement {
  if (part.name === 'parameter' && CLUSTER_PARAMETERS.has(attribute(part, 'name') ?? ''))
    return makeOptional(part);
  const children = part.children.map(amendElement);
  const hasStop = children.some(child => attribute(child, 'name') === 'stop');
  if (part.name !== 'actions' || hasStop) return { ...part, children };
  const added = ['stop', 'start'].map(name => element('action', { name, timeout: DEFAULT_TIMEOUT }));
  return { ...part, children: [...children, ...added] };
}

function makeOptional(parameter: XmlElement): XmlElement {
  const { attributes } = parameter;
  const index = attributes.indexOf('required');
  return {
    ...parameter,
    attributes: index < 0 ? [...attributes, 'required', '0'] : attributes.with(index + 1, '0'),
  };
}
