/**
 * The parameters whose value is a command, or a part of one. No rule finds the key in `mysql -pX` or `-e APP_KEY=X`, so displays hide the
 * whole value. The record of `crm apply` and the digests of the node check keep it: `hideValue` and `hideInText` do not use this file.
 */

import { MIN_DISTINCT_LENGTH } from './value-spellings.ts';

/** The last word of a name, as in `run_opts`, `monitor_cmd` and `setting-archive_command`. */
const ENDINGS = 'cmd|command|cmdline|opts?|args|arguments|parameters';
/** Alone, `options` is the list of a mount or an export, and `params` is a keyword. */
const SECOND_WORDS = 'options|params|hook';
/** From the metadata of the distributions' agents and of our own. The cookie of Erlang is a key. */
const OTHER_NAMES =
  'close|open|exec|runonfail|runonwarn|importargs|extraopt|extraopt_list|tgt_bsopts|(?:sync|local_start|local_stop)_script|erlang_cookie';

const NAME = String.raw`(?:(?:[\w.-]{0,80}[_-])?(?:${ENDINGS})|[\w.-]{1,80}[_-](?:${SECOND_WORDS})|(?:OCF_RESKEY_)?(?:${OTHER_NAMES}))`;
const WHOLE_NAME = new RegExp(`^${NAME}$`, 'i');

export const isCommandLine = (name: string): boolean => WHOLE_NAME.test(name);

/** The element of a bundle that describes its container. */
const LAUNCHERS: readonly string[] = ['docker', 'podman', 'rkt'];
const LAUNCHER_ATTRIBUTES: readonly string[] = ['options', 'run-command'];

/** The names of the XML attributes that are command lines in such an element. */
export const listCommandAttributes = (elementName: string): readonly string[] =>
  LAUNCHERS.includes(elementName) ? LAUNCHER_ATTRIBUTES : [];

/** The pairs in these elements are node attributes. Rules read them, and no agent runs them. */
export const hasNodeAttributes = (elementName: string): boolean =>
  elementName === 'node' || elementName === 'transient_attributes';

/** Neither an empty value nor the mark of `cibsecret` has a secret, and both tell the reader something. */
export const hasContent = (value: string): boolean => value !== '' && value !== 'lrm://';

const VALUE = [
  // A summary can end in the middle of a value.
  String.raw`"(?:[^"\\]|\\.)*(?:"|$)`,
  String.raw`'[^'\n]*'`,
  // Inside a string of JSON, as in the record of `crm apply`.
  String.raw`\\"(?:[^"\\]|\\[^"\\]|\\\\(?:\\["\\]|(?!\\["\\])))*\\"`,
  String.raw`[^\s"\\]+`,
].join('|');

/** Each pattern matches the text `before` a command line, and then its `value`. The limits bound the backtracking. */
const RULES = [
  // A stored summary of a change has no quotes: `set close=mysql -pX for gate`.
  String.raw`(?<before>\bset (?:[^\n]{0,300}? )?${NAME}=)(?!["'\\]|\*{4})(?<value>[^\n]+?)(?= for \S+$|$)`,
  String.raw`(?<before>(?<![\w.-])${NAME}=)(?<value>${VALUE})`,
  String.raw`(?<before>(?<![\w:-])(?:${LAUNCHERS.join('|')})(?: [\w-]+=(?:"(?:[^"\\]|\\.)*"|[^\s"]+)){0,12} options=)(?<value>${VALUE})`,
  String.raw`(?<before>name="${NAME}"[^>\n]{0,500} value=")(?<value>[^"]+)`,
  // The log of PostgreSQL.
  String.raw`(?<before>The failed archive command was: |parameter "${NAME}" changed to )(?<value>[^\n]+)`,
].map(pattern => new RegExp(pattern, 'gim'));

/** Few texts have a name, and this test is fast. */
const ANY_NAME = new RegExp(`${ENDINGS}|${SECOND_WORDS}|${OTHER_NAMES}`, 'i');

/** Hides the command lines in crm syntax, which stays valid, and in logs. A text whose command lines are hidden stays the same. */
export function hideCommandLines(text: string, mark: string): string {
  if (!ANY_NAME.test(text)) return text;

  const hide = (whole: string, before: string, value: string): string => {
    const content = value.replace(/^\\?["']|\\?["']$/g, '');
    return hasContent(content) && !/^\*{4,6}$/.test(content) ? `${before}${mark}` : whole;
  };
  return RULES.reduce((hidden, rule) => hidden.replace(rule, hide), text);
}

/** `APP_KEY=X`, `user:X` and `-pX`. Other words also occur in the messages that an administrator needs. */
const OPERAND = /^[^/].*[=:].|^-[a-z]./i;
const PATH = /^\/[\w./+-]*$/;

/** The forms in which an agent or the list of processes can show a command line. A path alone has no secret. */
export function listCommandLineSecrets(value: string): readonly string[] {
  const unquoted = value.replace(/["']/g, '');
  const operands = unquoted.split(/\s+/).filter(word => OPERAND.test(word));
  return [value, unquoted, ...operands].filter(
    text => text.length >= MIN_DISTINCT_LENGTH && !PATH.test(text),
  );
}
