/** The file with the settings of `sbd`: assignments of variables, as systemd reads them. */

export type Variables = Readonly<Record<string, string>>;

const ASSIGNMENT = /^\s*(\w+)\s*=\s*(.*?)\s*$/;

/** A `#` after a value is a part of that value. */
const unquote = (value: string): string =>
  /^["']/.test(value) ? value.replace(/^(["'])(.*?)\1\s*/, '$2') : value.replace(/\\(.)/g, '$1');

export const parseVariables = (text: string): Variables =>
  Object.fromEntries(
    text.split(/[\r\n]/).flatMap(line => {
      const [, name, value = ''] = ASSIGNMENT.exec(line) ?? [];
      return name === undefined ? [] : [[name, unquote(value)]];
    }),
  );

/** Keeps comments and all other variables. No value may contain a double quote. */
export function setVariables(text: string, variables: Variables): string {
  const lines = text === '' ? [] : text.replace(/\n$/, '').split('\n');
  const present = parseVariables(text);
  for (const [name, value] of Object.entries(variables)) {
    if ((present[name] ?? '') === value) continue;
    const last = lines.findLastIndex(line => ASSIGNMENT.exec(line)?.[1] === name);
    lines[last < 0 ? lines.length : last] = `${name}=${/^[\w/,.:-]*$/.test(value) ? value : `"${value}"`}`;
  }
  return lines.map(line => `${line}\n`).join('');
}

export const getWatchdog = ({ variables }: { readonly variables: Variables }): string =>
  variables.SBD_WATCHDOG_DEV || '/dev/watchdog';
