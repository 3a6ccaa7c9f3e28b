/** The output of an agent's action `list`. */

/** Agents print lines such as `invalid variable: x` for a parameter that they do not support. */
const COMPLAINT = /(?:^|\s)(?:invalid|variable)(?:[\s:]|$)/;
const POWER_STATE = /^(?:on|off)$/i;

export interface ListedTargets {
  /** The words of the output, as administrators see them. */
  readonly names: readonly string[];
  /** All forms in which a target is found, in lower case. */
  readonly keys: ReadonlySet<string>;
}

/**
 * White space, commas, semicolons and the two characters `\n` separate the names. A name is also found if it contains spaces
 * and fills a column (`my machine,1234`), or if a remark is attached to it (`node1:running`).
 */
export function parseTargetList(output: string): ListedTargets {
  const columns = output
    .split(/\n|\\n/)
    .filter(line => !COMPLAINT.test(line))
    .flatMap(line => line.split(/[,;]/).map(column => column.trim()));

  const isName = (word: string) => word !== '' && !POWER_STATE.test(word);
  const words = columns.flatMap(column => column.split(/\s+/)).filter(isName);
  const beginnings = words.map(word => /^[\w.-]*/.exec(word)?.[0] ?? '');
  const keys = [...columns, ...words, ...beginnings].filter(isName).map(name => name.toLowerCase());
  return { names: [...new Set(words)], keys: new Set(keys) };
}

export const isListed = ({ keys }: ListedTargets, port: string): boolean => keys.has(port.toLowerCase());
