/** The metadata of an agent, as the forms of the page need it. */
import type { Agent, AgentParameter } from '../core/api/inventory.ts';
import { attribute, child, childrenNamed, type XmlElement } from '../core/xml/element.ts';
import { parseXml } from '../core/xml/parse.ts';
import { adviseForUnit, readAdvice } from '../planning/agents/advice.ts';
import type { Agents } from './services.ts';

export async function readInstalledAgent(agents: Agents, name: string): Promise<Agent | undefined> {
  const parsed = parseXml((await agents.readMetadata(name)) ?? '');
  return parsed.ok ? readAgent(name, parsed.root) : undefined;
}

/** Also finds an instance of a template, which no list of units has. */
export async function readInstalledUnit(agents: Agents, name: string): Promise<Agent | undefined> {
  const limits = await agents.readUnitLimits(name.slice('systemd:'.length));
  if (limits === undefined && !(await agents.listUnits()).includes(name)) return undefined;

  const agent = await readInstalledAgent(agents, name);
  return agent && { ...agent, advice: adviseForUnit(limits === undefined ? [] : [limits]) };
}

const listChildren = (parent: XmlElement, list: string, name: string) =>
  childrenNamed(child(parent, list) ?? parent, name);

const readTexts = (element: XmlElement) => ({
  summary: (child(element, 'shortdesc')?.text ?? attribute(element, 'shortdesc') ?? '').trim(),
  help: (child(element, 'longdesc')?.text ?? '').trim(),
});

function readAgent(name: string, metadata: XmlElement): Agent {
  const isOffered = (parameter: XmlElement): boolean =>
    attribute(parameter, 'deprecated') !== '1' &&
    child(parameter, 'deprecated') === undefined &&
    // The fencer sets the action.
    !(name.startsWith('stonith:') && attribute(parameter, 'name') === 'action');
  const operations = listChildren(metadata, 'actions', 'action').filter(
    action =>
      /^(?:start|stop|monitor|promote|demote)$/.test(attribute(action, 'name') ?? '') &&
      Number(attribute(action, 'depth') ?? 0) === 0,
  );
  const { summary, help } = readTexts(metadata);
  return {
    name,
    // The short text of a unit only repeats its name.
    ...(name.startsWith('systemd:') ? { summary: help, help: '' } : { summary, help }),
    parameters: listChildren(metadata, 'parameters', 'parameter').filter(isOffered).map(readParameter),
    operations: operations.map(formatOperation),
    advice: readAdvice(metadata),
  };
}

function readParameter(parameter: XmlElement): AgentParameter {
  const content = child(parameter, 'content') ?? parameter;
  const options = childrenNamed(content, 'option').flatMap(option => attribute(option, 'value') ?? []);
  return {
    name: attribute(parameter, 'name') ?? '',
    ...readTexts(parameter),
    default: attribute(content, 'default') ?? '',
    isRequired: attribute(parameter, 'required') === '1',
    values: attribute(content, 'type') === 'boolean' ? ['true', 'false'] : options,
  };
}

function formatOperation(action: XmlElement): string {
  const [name, timeout, role] = ['name', 'timeout', 'role'].map(key => attribute(action, key));
  const interval = name === 'monitor' ? (attribute(action, 'interval') ?? '60s') : '0';
  return [`op ${name} interval=${interval}`, timeout && `timeout=${timeout}`, role && `role=${role}`]
    .filter(Boolean)
    .join(' ');
}
