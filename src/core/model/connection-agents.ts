/** The agents that test a connection, and report the result in a node attribute that location rules read. */

export const isConnectionAgent = (type: string | undefined): boolean =>
  /^(?:pingd?|ethmonitor|carrier)$/.test(type ?? '');

export function nameConnectionAttribute(
  type: string | undefined,
  parameters: ReadonlyMap<string, string>,
): string {
  const name = parameters.get('name');
  if (name) return name;
  if (type === 'carrier') return 'carrier';
  return type === 'ethmonitor' ? `ethmonitor-${parameters.get('interface')}` : 'pingd';
}
