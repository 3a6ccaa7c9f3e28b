/** The statements that the forms for new resources and fence devices write. */
import type { Agent, AgentParameter } from '../../../core/api/inventory.ts';
import { quoteIfNeeded } from '../../../core/crm-language/words.ts';

export type Values = Readonly<Record<string, string>>;

const listFilled = (values: Values) => Object.entries(values).filter(([, value]) => value !== '');

export function formatPrimitive(
  id: string,
  agent: Pick<Agent, 'name' | 'operations'>,
  values: Values,
): string {
  const pairs = listFilled(values).map(([key, value]) => `${key}=${quoteIfNeeded(value)}`);
  return [
    `primitive ${id || 'NAME'} ${agent.name}`,
    ...(pairs.length > 0 ? [`params ${pairs.join(' ')}`] : []),
    ...agent.operations,
  ].join(' \\\n  ');
}

/** The names under which agents have the same setting, the usual one first. */
const ACCESS_NAMES = {
  Address: ['ip', 'ipaddr', 'url', 'uri'],
  User: ['username', 'login', 'userid'],
  Password: ['password', 'passwd'],
};

/** The parameters for the address, the user and the password of a fence device, as far as its agent has them. */
export const listAccessParameters = (parameters: readonly AgentParameter[]) =>
  Object.entries(ACCESS_NAMES).flatMap(([label, names]) => {
    const [parameter] = names.flatMap(name => parameters.find(other => other.name === name) ?? []);
    return parameter === undefined ? [] : { label, parameter };
  });

/** A power switch or hypervisor has a plug for each node. The agent of a management board accepts one in place of its address. */
export const hasPlugs = (parameters: readonly AgentParameter[]): boolean =>
  parameters.some(({ name }) => name === 'plug') &&
  !parameters.some(({ name }) => name === 'port_as_ip' || name === 'lanplus') &&
  !parameters.some(({ name, summary }) => name === 'plug' && /IP address/i.test(summary));

/** The parameter that restricts a device to its node. */
export const formatTarget = (node: string, plug: string): Values =>
  plug === '' || plug === node ? { pcmk_host_list: node } : { pcmk_host_map: `${node}:${plug}` };
