/** The script for `sed -E` that masks secrets in XML, in the JSON of events, in settings and in logs. XML and JSON stay valid. */

import {
  MIN_DISTINCT_LENGTH,
  SECRET_ENDINGS,
  SECRET_PREFIXES,
  SECRET_WORDS,
  URL_USER,
  WEBHOOK_KEY,
  WEBHOOK_PATH,
} from '../../core/model/secrets.ts';

/** In the quotes of JSON, of XML or of plain text. A quote before a delimiter is the end of the surrounding value. */
const QUOTED = [
  String.raw`\\\\\\"[^"]*"`,
  String.raw`\\"([^"\\]|\\\\\\.)*\\"`,
  '&quot;([^&"]|&[^q])*&quot;',
  '&apos;([^&"]|&[^a]|&am)*&apos;',
  `'[^'"]*'`,
  String.raw`"[^] />,}"]([^"\\]|\\.)*"`,
].join('|');
const VALUE = String.raw`(${QUOTED}|([^ ,;&"\\]|&[lg]t;|\\\\|\\[^"nt\\])+)`;
const WHOLE_VALUE = String.raw`(${QUOTED}|([^ "\\]|\\\\)+)`;
const NAME_PART = '[[:alnum:]_.#-]*';

/** No pattern contains it. */
const DELIMITER = '\u0001';

/** The first group of the pattern stays. */
const substitute = (pattern: string, rest = ''): string =>
  ['s', pattern, `\\1****${rest}`, 'gI'].join(DELIMITER);

/** `otherNames` are POSIX expressions. */
export function createMask(otherNames: readonly string[]): string {
  const words = [SECRET_WORDS, ...otherNames.map(name => name.replaceAll('.', '[^" =]'))].join('|');
  const name = `(${NAME_PART}(${words})${NAME_PART}|(${NAME_PART}[_-])?(${SECRET_ENDINGS}))`;
  return [
    // Few lines have a secret, and this test is fast. The token of Corosync is a time.
    `\\${DELIMITER}${words}|${SECRET_ENDINGS}|://${DELIMITER}I!b`,
    '/^[[:blank:]]*[a-z_]*token[a-z_]*:[[:blank:]]*([0-9]+|yes|no)[[:blank:]]*$/b',
    substitute(`(name="${name}"[^>]* value=")[^"]*`),
    substitute(`( value=")[^"]*("[^>]* name="${name}")`, '\\2'),
    substitute(`^([[:blank:]*]*${name}[[:blank:]]*[:=] ?).*`),
    substitute(`(${SECRET_PREFIXES})${VALUE}`),
    substitute(`((^|[^[:alnum:]])${name}=)${WHOLE_VALUE}`),
    substitute(`(${URL_USER})[^ "/]+@`, '@'),
    substitute(`(${WEBHOOK_PATH})${WEBHOOK_KEY}`),
  ].join('\n');
}

/**
 * A program for awk that reads the files of `cibsecret`, and prints a script for `sed -E` that masks their values: programs show
 * them in the journal and in their command lines, and an older CIB has a stashed one. A value can be a word such as "pacemaker",
 * which XML and JSON need. So it is masked after the name of its parameter, and everywhere only with the variable `is_text`.
 * Each line begins with the length of its value: the longest must come first, because it can contain another.
 */
export const STORED_VALUES_MASK = String.raw`
function to_pattern(text,  i, letter, pattern) {
  gsub(/[ \t\r]+/, " ", text); gsub(/^ | $/, "", text)
  for (i = 1; i <= length(text); i++) {
    letter = substr(text, i, 1)
    if (letter == " ") letter = "[[:space:]]+"
    else if (letter == "\\") letter = "\\\\+"
    else if (index("&<>\"'", letter)) letter = "(&[a-z]+;|\\\\*" letter ")"
    else if (index("^$.*+?()[{|/", letter)) letter = "\\" letter
    pattern = pattern letter
  }
  return pattern
}
/[^ \t\r]/ {
  name = FILENAME; sub(/.*\//, "", name); value = to_pattern($0)
  printf "%d ", length($0)
  if (!is_text) print "s/(" to_pattern(name) "(\"[^>]* value=\"|=(\\\\*\")?))" value "/\\1****/g"
  else if (length($0) >= ${MIN_DISTINCT_LENGTH}) print "s/" value "/****/g"
  else print "s/" (/^[A-Za-z0-9_]/ ? "\\b" : "") value (/[A-Za-z0-9_]$/ ? "\\b" : "") "/****/g"
}`;
