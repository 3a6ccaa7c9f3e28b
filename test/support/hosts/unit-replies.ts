/** The replies of `busctl` about units. `test/lab/spare-node.test.ts` has those of a real systemd. */

const LISTS =
  /^(?:DropInPaths|Requires|Requisite|BindsTo|Wants|SupplementaryGroups|Read(?:Write|Only)Paths|ExecSearchPath|\w+(?<!Working|Root)Directory|Environment)$/;

/** The entries of a list, or a single value. */
function parseSetting(name: string, text: string): unknown {
  const words = (text.match(/"[^"]*"|\S+/g) ?? []).map(word => word.replaceAll('"', ''));
  if (LISTS.test(name)) return words;
  if (name === 'EnvironmentFiles') return [[text.replace(/^-/, ''), text.startsWith('-')]];
  if (name.startsWith('Bind')) return [[...text.split(':'), false, 0]];
  if (name === 'Conditions') {
    const [, type, alternative, negation, path] = /^(\w+)=(\|?)(!?)(.*)/.exec(text);
    return [[type, alternative !== '', negation !== '', path, 0]];
  }
  if (!name.startsWith('Exec')) return text === 'yes' || text;
  const [first, ...rest] = words;
  const program = first.replace(/^[-+]/, '');
  const flags = { '-': ['ignore-failure'], '+': ['privileged'] }[first[0]] ?? [];
  return [[program, [program, ...rest], flags, 0, 0, 0, 0, 0, 0, 0]];
}

/** Each line is `PROPERTY=VALUE`, with a value as in a unit file. Further lines add to a list. */
export function formatUnitReply(lines: string): string {
  const variants = {};
  for (const [, name, text] of lines.matchAll(/^(\w+)=(.*)$/gm)) {
    const data = parseSetting(name, text);
    variants[name] = { data: Array.isArray(data) ? [...(variants[name]?.data ?? []), ...data] : data };
  }
  return JSON.stringify({ type: 'a{sv}', data: [variants] });
}
