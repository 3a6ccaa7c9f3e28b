/** As in Pacemaker, other endings are part of the name of a service, and a template gets the instance `pacemaker`. */
export function toUnitName(agent: string): string {
  const [, stem, ending] = /^(.*)\.(service|socket|mount|timer|path)$/.exec(agent) ?? [];
  return stem === undefined ? `${agent}.service` : `${stem.replace(/@$/, '@pacemaker')}.${ending}`;
}
