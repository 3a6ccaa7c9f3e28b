/** The script for `sed -E` that masks secrets in XML, in the JSON of events, in settings and in logs. XML and JSON stay valid. */

import {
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
