/** The one reader and writer of a file of variables, by the rules for `EnvironmentFile=` in systemd.exec(5). They are not those of a shell. */

export type Variables = Readonly<Record<string, string>>;

/** An open quote lasts to the end of the file. */
const QUOTED = String.raw`'([^']*)'?[ \t]*|"((?:[^"\\]|\\[^])*)"?[ \t]*`;

/** A comment, or an assignment. Its value is any number of quoted parts, and then a plain one, in which quotes and `#` have no meaning. */
const STATEMENT = new RegExp(
  String.raw`[#;][^\r\n]*|(?<name>[^\s][^=\r\n]*)(?:=[ \t]*(?<quoted>(?:${QUOTED})*)(?<plain>(?:[^\\\r\n]|\\[^])*))?`,
  'g',
);

const unquote = (parts: string): string =>
  parts.replace(
    new RegExp(QUOTED, 'g'),
    (_, single: string | undefined, double: string) => single ?? double.replace(/\\(?:\n|(["\\`$]))/g, '$1'),
  );

/** Blanks at the end count only after a backslash. */
const removeEscapes = (plain: string): string => plain.replace(/\\(?:[\r\n]|(.))|[ \t]+$/gs, '$1');

/** In the order of the file. With those that systemd ignores for their name, such as `export A=1`. */
export const listAssignments = (text: string): readonly (readonly [name: string, value: string])[] =>
  [...text.matchAll(STATEMENT)].flatMap(({ groups = {} }) => {
    const { quoted, plain = '' } = groups;
    const name = groups.name?.trim() ?? '';
    return quoted !== undefined ? [[name, unquote(quoted) + removeEscapes(plain)] as const] : [];
  });

export const parseEnvironmentFile = (text: string): Variables =>
  Object.fromEntries(listAssignments(text).filter(([name]) => /^[A-Za-z_]\w*$/.test(name)));

/** In double quotes, systemd keeps each character, also a line break. */
export const formatEnvironmentFile = (
  variables: readonly (readonly [name: string, value: string])[],
): string => variables.map(([name, value]) => `${name}="${value.replace(/["\\`$]/g, '\\$&')}"\n`).join('');
