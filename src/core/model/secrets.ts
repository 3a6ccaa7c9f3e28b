/** The one definition of a secret, and the one masker for the text of other programs: `createMasker`. Displays also hide `command-lines.ts`. */
import { hideCommandLines, isCommandLine, listCommandLineSecrets } from './command-lines.ts';
import { isVariableParameter, VARIABLE_PARAMETER } from './unit-variables.ts';
import { toValuePattern } from './value-spellings.ts';

export const HIDDEN_VALUE = '******';

/** An account that gets no secrets gets no digests of them either. It cannot find a difference, so it assumes none. */
export const matchesDigest = (recorded: string, present: string): boolean =>
  recorded === present || recorded === HIDDEN_VALUE;

/** The value in the CIB of a parameter that `cibsecret` keeps on the nodes. */
export const SECRET_MARK = 'lrm://';

/** A value is secret if its name contains one of these. */
const SECRET_WORDS =
  'passw|passphrase|requirepass|masterauth|secret|token|community|authorization|webhook_header|(api|access|private|auth|shared)[_-]?key';
/** Or if its last word is one of these. `hexadecimal_kg` is the key of IPMI. */
const SECRET_ENDINGS = 'pass|pwd|psk|kg';

const KEY =
  '(pass|password|passwd|passphrase|requirepass|masterauth|pwd|psk|secret|token|(api|access|private|auth|shared|secret)[_-]?key)';

/** In the query of a URL, these short names are secrets, too: `?key=`, `&sig=`, `?X-Amz-Signature=`. */
const QUERY_KEY = '[?&](amp;)?(auth|code|([A-Za-z0-9_.-]*[_.-])?(key|sig|signature|credential|jwt|hmac))=';

/** The text before a password inside another value: in mount options, connection strings, arguments and HTTP headers. */
const SECRET_PREFIXES = [
  `${KEY}=`,
  QUERY_KEY,
  `--${KEY} +`,
  'authorization: *((bearer|basic|token|apikey|splunk|geniekey|digest|negotiate|oauth) +(token=)?)?',
  '(-token|-secret|api-?key): +',
].join('|');
/** The text before the password of a user in a URL, and the random part at the end of a webhook's URL. */
const URL_USER = '://[^ :/@"]*:';
const WEBHOOK_PATH = '://[^ "]*hook[^ "]*/';
const WEBHOOK_KEY = '[A-Za-z0-9_-]{20,}';

const SECRET_NAME = new RegExp(`${SECRET_WORDS}|(^|[_-])(${SECRET_ENDINGS})$`, 'i');

/** The name of a unit's variable does not show whether its value is a password, so each one counts as a secret. */
export const isSecret = (name: string): boolean => SECRET_NAME.test(name) || isVariableParameter(name);

/** One group. The limits bound the backtracking. */
const toGroup = (pattern: string): string =>
  `(${pattern.replaceAll('(', '(?:').replaceAll(']*', ']{0,200}')})`;

const EMBEDDED_SECRET = new RegExp(
  [
    String.raw`${toGroup(SECRET_PREFIXES)}(\\?"[^"]*"|'[^']*'|[^\s,;&]*[^\s,;&"'])`,
    String.raw`${toGroup(URL_USER)}([^\s/]+)(?=@)`,
    String.raw`(/)(?<=${toGroup(WEBHOOK_PATH).slice(1, -1)})(${WEBHOOK_KEY}|\*{6})`,
  ].join('|'),
  'gi',
);

export const replaceEmbedded = (value: string, replace: (secret: string) => string): string =>
  value.replace(EMBEDDED_SECRET, (_, ...groups: readonly (string | undefined)[]) => {
    const [prefix, secret = ''] = groups.filter(group => group !== undefined);
    return `${prefix}${replace(secret)}`;
  });

export const hideEmbedded = (value: string): string => replaceEmbedded(value, () => HIDDEN_VALUE);

export const hideValue = (name: string, value: string): string =>
  isSecret(name) ? HIDDEN_VALUE : hideEmbedded(value);

/** A key can be any part of a URL: its user, its path or its query. */
export const hideRecipient = (recipient: string): string =>
  hideEmbedded(recipient)
    .replace(/(https?:\/\/)[^\s/:@]+@/i, `$1${HIDDEN_VALUE}@`)
    .replace(/(:\/\/[^\s/?#]+)[/?#].+/s, `$1/${HIDDEN_VALUE}`);

/** Shorter parts of a URL are words, such as `services`, which an agent can print for other reasons. */
const MIN_KEY_LENGTH = 10;

/** The text that `hideRecipient` hides after the host, and each part of the URL that can be a key. */
export function listRecipientSecrets(recipient: string): readonly string[] {
  const { user = '', rest = '' } =
    /:\/\/(?:(?<user>[^\s/]+)@)?[^\s/?#]+[/?#]?(?<rest>.*)/s.exec(recipient)?.groups ?? {};
  return [user, rest, ...rest.split(/[/?#&=]/)].filter(part => part.length >= MIN_KEY_LENGTH);
}

/** `to URL` stands in the statement of an alert, in the log of its run, and at the begin of a path in the record of `crm apply`. */
const HAS_RECIPIENTS = /\balert\b|"to /;
const RECIPIENT = /((?:^|[\s"])to +(?:\{ +)?(?:\\?["'])?)(\w+:\/\/[^\s"\\]*[^\s"'\\:,;])/g;

export const hideRecipientsInText = (text: string, mark = HIDDEN_VALUE): string =>
  HAS_RECIPIENTS.test(text)
    ? text.replace(RECIPIENT, (_, before: string, url: string) => {
        const hidden = hideRecipient(url);
        return `${before}${hidden === url ? url : hidden.replaceAll(HIDDEN_VALUE, mark)}`;
      })
    : text;

/** Whether a value has the mask in the place of a secret. */
export const isMasked = (value: string): boolean =>
  value.includes(HIDDEN_VALUE) &&
  (value === HIDDEN_VALUE || MASKED_URL.test(value) || listSecrets(value).includes(HIDDEN_VALUE));

export const formatMaskRefusal = (place: string): string =>
  `${place} has ${HIDDEN_VALUE}, which only stands for a hidden secret; enter the real value, which root gets with "cibadmin --query"`;

const MASKED_URL = /:\/\/(?:\*{6}@|[^\s/?#]+\/\*{6}$)/;

const ASSIGNMENT = /(?<![\w.-])([\w.-]+)=("(?:[^"\\]|\\.)*"|'[^']*'|[^\s"']+)/g;

/** Hides the secrets in crm syntax and commands, which stay valid. A text whose secrets are hidden stays the same. */
export function hideInText(text: string, mark = HIDDEN_VALUE): string {
  const hide = (secret: string): string => (/^"?\*{6}(?!\w)/.test(secret) ? secret : mark);
  const named = text.replace(ASSIGNMENT, (whole, name: string, value: string) =>
    isSecret(name) ? `${name}=${hide(value)}` : whole,
  );
  return hideRecipientsInText(replaceEmbedded(named, hide), mark);
}

/** Also hides the command lines. The result must not be stored in the place of the text. */
export const hideForDisplay = (text: string, mark = HIDDEN_VALUE): string =>
  hideInText(hideCommandLines(text, mark), mark);

type ParameterEntries = Iterable<readonly [name: string, value: string | undefined]>;

export const listSecretValues = (parameters: ParameterEntries, isSecretName = isSecret): readonly string[] =>
  [...parameters]
    .flatMap(([name, value = '']) => [
      ...(isSecretName(name) ? [value] : []),
      ...(name === 'CRM_alert_recipient' ? listRecipientSecrets(value) : []),
      ...(isCommandLine(name) ? listCommandLineSecrets(value) : []),
      ...listSecrets(value),
    ])
    .filter(value => value.trim() !== '');

export interface MaskerOptions {
  /** The secrets that the text can have. They are hidden at any place. */
  readonly values?: readonly string[];
  /** Patterns for further names of secrets. */
  readonly names?: readonly string[];
  readonly mark?: string;
  /**
   * The program has settings of its own, as a service has, so `values` are incomplete. Then the whole line after the name of a secret
   * is hidden, and each word that looks random. In the lines of an agent or of the cluster, such words are ids that a reader needs.
   */
  readonly hasUnknownSecrets?: boolean;
}

export type Masker = (text: string) => string;

/** In the quotes of a shell, also inside a string of JSON or XML. */
const QUOTED = [
  String.raw`"(?:[^"\\]|\\.)*"`,
  String.raw`'[^'\n]*'`,
  String.raw`\\"(?:[^"\\]|\\\\\\.|\\[^"\\])*\\"`,
  String.raw`\\+"[^"\n]*"`,
  '&quot;.*?&quot;',
  '&apos;.*?&apos;',
].join('|');
const QUOTE = String.raw`(?:\\*["']|&quot;|&apos;)`;
/** These continue a sentence about a secret, as in "enter password or password script", and in Corosync's "Token has not been received" and "token: 3000". */
const PROSE = String.raw`(?:(?<=token:? {1,20})\d+|a|and|are|as|at|authentication|because|but|by|can|cannot|empty|expired|failed|file|for|from|has|hold|in|incorrect|invalid|is|key|loss|lost|message|missing|must|not|of|on|or|parameter|required|retransmit|script|set|socket|timed|timeout|to|value|warning|was|will|with)(?![\w-])`;

/** Each pattern matches the text `before` a secret, and then the secret. `name` matches the name of a secret. The limits bound the backtracking. */
function listNameRules(name: string): readonly RegExp[] {
  const bareName = String.raw`(?<![\w/.-])(?:\w{0,80}_)?(?:${KEY}|bearer)`;
  const rules: readonly (readonly [before: string, secret: string])[] = [
    // <nvpair name="passwd" value="x"/>, in both orders
    [String.raw`name="${name}"[^>\n]{0,500} value="`, '[^"]+'],
    [' value="', String.raw`[^"]+(?="[^>\n]{0,500} name="${name}")`],
    // A line of a file with settings. The token of Corosync is a time.
    [String.raw`^(?![ \t]*\w{0,80}token\w{0,80}: *(?:\d+|yes|no) *$)[ \t*]*${name}[ \t]*[:=] ?`, '.+'],
    // --password "x y"
    [`(?:${SECRET_PREFIXES})`, QUOTED],
    // passwd=x
    [String.raw`(?<![\w.#-])${name}=`, String.raw`${QUOTED}|[^\s"]*[^\s"']`],
    // "password": "x", password: x, password => 'x'
    [String.raw`(?<![\w/.-])${name}${QUOTE}[ \t]*(?:=>|[:=])[ \t]*`, String.raw`${QUOTED}|[^\s,}]+`],
    [String.raw`${bareName}(?::|[ \t]+(?:=>|[:=]))[ \t]*`, String.raw`${QUOTED}|(?!${PROSE})\S+`],
    // requirepass x, the password is x
    [
      String.raw`${bareName}${QUOTE}?(?: is:?)?[ \t]+`,
      String.raw`${QUOTED}|(?!${PROSE}|[(:=-]|"?/[a-z]+/)\S+`,
    ],
  ];
  return rules.map(([before, secret]) => new RegExp(`(?<before>${before})(?:${secret})`, 'gim'));
}

function createNameRules(otherNames: readonly string[]): { anyName: RegExp; rules: readonly RegExp[] } {
  const words = [SECRET_WORDS, ...otherNames].join('|');
  const part = String.raw`[\w.#-]{0,80}`;
  return {
    anyName: new RegExp(`${words}|${SECRET_ENDINGS}|${VARIABLE_PARAMETER}|bearer|://|${QUERY_KEY}`, 'i'),
    rules: listNameRules(
      `(?:${part}(?:${words})${part}|(?:${part}[_.#-])?(?:${SECRET_ENDINGS})|${VARIABLE_PARAMETER})`,
    ),
  };
}

const USUAL_NAME_RULES = createNameRules([]);

/** Usual messages in which no value follows the name, and a path as in `cannot load certificate key "/etc/ssl/shop.key"`. */
const NO_VALUE = ` authentication failed for user |: No such process$| (?:is |has )?(?:missing|not set|required|expired)$| (?:file )?["']?/[a-z]+/`;
const REST_OF_LINE = new RegExp(
  String.raw`(?<![\w/.-])([\w.-]{0,80}(?:${SECRET_WORDS}|credential)\w{0,80}|key|pass|pwd|pin|bearer)(?=[ \t:="'])(?!${NO_VALUE}).*`,
  'gim',
);
/** The end of a version, as in `10.11.14-MariaDB-0+deb12u2`: a number after a dot, and then short parts. */
const VERSION_END = String.raw`(?<=\d\.)\d{1,4}(?:[+-]\w{1,11})+(?![\w+-])`;
/** A long word of letters and digits, unless it is part of a path, a file name or a version. */
const RANDOM_WORD = new RegExp(
  String.raw`(?<![\w/+-])(?!${VERSION_END})(?=[\w+-]*\d)(?=[\w+-]*[a-z]{2})[\w+-]{12,}(?![\w+-]|\.\w)`,
  'gi',
);

/** Apply it where the text of another program enters the cluster's records, logs or reports. */
export function createMasker(options: MaskerOptions = {}): Masker {
  const { values = [], names = [], mark = HIDDEN_VALUE, hasUnknownSecrets = false } = options;
  const { anyName, rules } = names.length === 0 ? USUAL_NAME_RULES : createNameRules(names);
  // The prefix of an exit reason stays, even if it contains the password.
  const knownValue = new RegExp(`(ocf-exit-reason:)|${toValuePattern(values)}`, 'g');

  const hideNamed: Masker = text =>
    hideInText(
      rules.reduce((hidden, rule) => hidden.replace(rule, `$<before>${mark}`), text),
      mark,
    );
  const hidePossible: Masker = text => text.replace(REST_OF_LINE, `$1 ${mark}`).replace(RANDOM_WORD, mark);

  return text => {
    let hidden = text.replace(knownValue, (_, prefix?: string) => prefix ?? mark);
    hidden = hideCommandLines(hidden, mark);
    // Few lines have a name, and this test is fast.
    if (anyName.test(hidden)) hidden = hideNamed(hidden);
    return hasUnknownSecrets ? hidePossible(hidden) : hidden;
  };
}

/** Hides the secrets in the output of an agent with these parameters. */
export const hideInOutput = (output: string, parameters: ParameterEntries): string =>
  createMasker({ values: listSecretValues(parameters) })(output);

/** The passwords inside a value. */
export const listSecrets = (value: string): readonly string[] =>
  [...value.matchAll(EMBEDDED_SECRET)].map(match => match[2] ?? match[4] ?? match[6] ?? '');

/** A name and its value can also be separate words, as in `resource param db set api_key X`. */
export const hasSecret = (line: string): boolean =>
  hideForDisplay(line) !== line ||
  line.split(/[\s=."']/).some(isSecret) ||
  isCommandLine(/\sset\s+(\S+)\s/.exec(line)?.[1] ?? '');

/** The exit reason of an action for which the node lacks a value of `cibsecret`. */
export const formatMissingSecret = (parameter: string, cause: string): string =>
  `Secret value of parameter ${parameter} is not available: ${cause}`;

/** Returns the parameter. */
export const parseMissingSecret = (exitReason = ''): string | undefined =>
  /^Secret value of parameter (\S+) is not available: /.exec(exitReason)?.[1];
