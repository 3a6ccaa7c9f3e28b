/** The message of a failed reload. It ends with the command for the log, for which the page has a button. */

export interface UnitPlace {
  readonly resource: string;
  readonly node: string;
}

/** `reason` can end with a sentence of `systemctl`. */
export const describeFailedReload = (
  { resource, node }: UnitPlace,
  reason: string,
  reloaded: readonly UnitPlace[],
): string =>
  [
    `${node}: ${reason.replace(/\.$/, '')}`,
    ...reloaded.map(unit => `${unit.resource} is reloaded on ${unit.node}`),
    `"crm resource log ${resource} ${node}" shows the log`,
  ].join('; ');

/** Nothing for the message of a request that was refused before any reload. */
export function parseFailedReload(message: string): (UnitPlace & { readonly text: string }) | undefined {
  const [, text, resource, node] =
    /^(.*); "crm resource log (\S+) (\S+)" shows the log$/s.exec(message) ?? [];
  return text && resource && node ? { text, resource, node } : undefined;
}
