/** The file with the settings of `sbd`: assignments of variables, as systemd reads them. */

import { parseEnvironmentFile, type Variables } from '../system/systemd/environment-file.ts';

/** Keeps comments and all other variables. No value may contain a double quote. */
export function setVariables(text: string, variables: Variables): string {
  const lines = text === '' ? [] : text.replace(/\n$/, '').split('\n');
  const present = parseEnvironmentFile(text);
  for (const [name, value] of Object.entries(variables)) {
    if ((present[name] ?? '') === value) continue;
    const last = lines.findLastIndex(line => line.replace(/=.*/s, '').trim() === name);
    lines[last < 0 ? lines.length : last] = `${name}=${/^[\w/,.:-]*$/.test(value) ? value : `"${value}"`}`;
  }
  return lines.map(line => `${line}\n`).join('');
}

export const getWatchdog = ({ variables }: { readonly variables: Variables }): string =>
  variables.SBD_WATCHDOG_DEV || '/dev/watchdog';
