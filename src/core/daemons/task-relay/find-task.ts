import { findResourcePart } from '../../cib/resource-index.ts';
import { findUnitParameters } from '../../cib/unit-parameters.ts';
import type { NodeTask, TaskMessage, TaskSubject } from '../../messages/node-tasks.ts';
import { findBundleId, stripInstanceNumber } from '../../model/names.ts';
import { isServiceUnit } from '../../model/service-units.ts';
import { attribute, childrenNamed, type XmlElement } from '../../xml/element.ts';

/** Returns the task with the agent from the configuration, or the reason why the resource cannot have it. */
export function findTask(
  cib: XmlElement | undefined,
  {
    task: kind,
    resource: id,
    candidates = [],
    questions,
    ports = [],
  }: Extract<TaskMessage, { readonly kind: 'request' }>,
): NodeTask | string {
  if (kind === 'check') return { kind };
  if (kind === 'inspect') return { kind, candidates, ...(questions && { questions }) };
  if (kind === 'connect') {
    const address = findAddress(cib, id);
    return address === undefined ? `${id} is no configured address` : { kind, address, ports };
  }

  const subject = findSubject(cib, id);
  if (subject === undefined) return `${id} is no configured primitive resource`;
  if (kind === 'log') return { kind, ...subject, ...findVariables(cib, subject.resource) };
  const isUnit = subject.agent !== undefined && isServiceUnit(subject.agent);
  return kind === 'reload' && !isUnit ? `${id} is no service of systemd` : { kind, ...subject };
}

function findVariables(cib: XmlElement | undefined, id: string): Pick<TaskSubject, 'variables'> {
  const variables = (cib && findUnitParameters(cib, id))?.variables ?? [];
  return variables.length === 0 ? {} : { variables: variables.map(([name, value]) => ({ name, value })) };
}

/** Returns nothing if rules choose among several addresses. */
function findAddress(cib: XmlElement | undefined, id: string): string | undefined {
  const primitive = findResourcePart(cib, id)?.xml;
  if (primitive?.name !== 'primitive') return undefined;

  const [pair, ...others] = childrenNamed(primitive, 'instance_attributes')
    .flatMap(set => childrenNamed(set, 'nvpair'))
    .filter(entry => ['ip', 'ipv6addr'].includes(attribute(entry, 'name') ?? ''));
  return pair !== undefined && others.length === 0 ? attribute(pair, 'value') : undefined;
}

/** Finds a primitive or a part of a bundle in the configuration, with its agent if that can be a systemd unit. Else returns undefined. */
function findSubject(cib: XmlElement | undefined, id: string): TaskSubject | undefined {
  const resource = stripInstanceNumber(id);
  const primitive = findResourcePart(cib, resource)?.xml;

  if (primitive?.name !== 'primitive') {
    // The containers and addresses of a bundle have no element, and OCF agents run them.
    const isPartOfBundle = findResourcePart(cib, findBundleId(resource))?.xml.name === 'bundle';
    return isPartOfBundle ? { resource } : undefined;
  }

  const definition = findResourcePart(cib, attribute(primitive, 'template'))?.xml ?? primitive;
  const standard = attribute(definition, 'class');
  const type = attribute(definition, 'type');
  const mayBeUnit = standard === 'systemd' || standard === 'service';
  return mayBeUnit && type !== undefined ? { resource, agent: { standard, type } } : { resource };
}
