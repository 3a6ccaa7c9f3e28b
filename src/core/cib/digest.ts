import { md5 } from '@noble/hashes/legacy.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';
import { memoize } from '../base/memoize.ts';
import { attributePairs, COMMENT, type XmlElement } from '../xml/element.ts';

let computeMd5 = (text: string): string => bytesToHex(md5(utf8ToBytes(text)));

/** MD5 sum in hexadecimal, as in `cib.xml.sig` and `op-digest`. */
export const md5Of = (text: string): string => computeMd5(text);

/** Installs a faster function with the same results. The portable one needs half a second for the fingerprint of a large CIB. */
export function replaceMd5(compute: typeof md5Of): void {
  computeMd5 = compute;
}

/** Pacemaker 2 and 3 escape special characters differently in the text that is hashed. */
type DigestForm = 'pacemaker-2' | 'pacemaker-3';

/** Digest of the file `cib.xml`, as in `cib.xml.sig` (Pacemaker's digest "v1": a space before, a line end after). */
export const digestOnDisk = (cib: XmlElement, form: DigestForm = 'pacemaker-2'): string =>
  md5Of(` ${textForDigest(cib, form)}\n`);

/** Digest that nodes send with a CIB or a patchset (Pacemaker's digest "v2"). */
export const digestOnWire = (cib: XmlElement, form: DigestForm = 'pacemaker-2'): string =>
  md5Of(textForDigest(cib, form, WRITE_METADATA));

/** Whether a `.sig` file belongs to the CIB; accepts digests of Pacemaker 2 and 3. */
export const matchesDigestOnDisk = (cib: XmlElement, digest: string): boolean =>
  digestOnDisk(cib) === digest || digestOnDisk(cib, 'pacemaker-3') === digest;

/** Whether a digest from a peer belongs to the CIB; accepts digests of Pacemaker 2 and 3. */
export const matchesDigestOnWire = (cib: XmlElement, digest: string): boolean =>
  digestOnWire(cib) === digest || digestOnWire(cib, 'pacemaker-3') === digest;

/** Attributes that record the origin and time of the last write; the digest "v2" ignores them. */
const WRITE_METADATA: ReadonlySet<string> = new Set([
  'origin',
  'cib-last-written',
  'update-origin',
  'update-client',
  'update-user',
  'crm-debug-origin',
]);

const NO_ATTRIBUTES: ReadonlySet<string> = new Set();

function textForDigest(element: XmlElement, form: DigestForm, ignoredAttributes = NO_ATTRIBUTES): string {
  const output: string[] = [];
  const escapeText = form === 'pacemaker-3' ? escapeForPacemaker3 : escapeForPacemaker2;
  appendText(output, element, escapeText, ignoredAttributes);
  return output.join('');
}

/** Most changes leave nearly all objects of these sections as they are. The digest of each stored CIB uses that. */
const LARGE_SECTIONS: ReadonlySet<string> = new Set(['resources', 'constraints']);
const formatStoredObject = memoize((object: XmlElement): string => textForDigest(object, 'pacemaker-2'));

function appendText(
  output: string[],
  element: XmlElement,
  escapeText: (value: string) => string,
  ignoredAttributes: ReadonlySet<string>,
): void {
  if (element.name === COMMENT) {
    output.push('<!--', element.text ?? '', '-->');
    return;
  }
  output.push('<', element.name);
  for (const [name, value] of attributePairs(element)) {
    if (!ignoredAttributes.has(name)) output.push(' ', name, '="', escapeText(value), '"');
  }
  if (element.children.length === 0 && element.text === undefined) {
    output.push('/>');
    return;
  }
  output.push('>');
  if (element.text !== undefined) output.push(escapeText(element.text));
  const isCached =
    LARGE_SECTIONS.has(element.name) &&
    escapeText === escapeForPacemaker2 &&
    ignoredAttributes === NO_ATTRIBUTES;
  for (const child of element.children) {
    if (isCached) output.push(formatStoredObject(child));
    else appendText(output, child, escapeText, ignoredAttributes);
  }
  output.push('</', element.name, '>');
}

const ESCAPES_3: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
};

// biome-ignore lint/suspicious/noControlCharactersInRegex: control characters have to be escaped
const SPECIAL_3 = /[&<>"\u0000-\u001f\u007f]/g;

const escapeForPacemaker3 = (value: string): string =>
  value.replace(
    SPECIAL_3,
    character =>
      ESCAPES_3[character] ?? `&#x${character.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')};`,
  );

const ESCAPES_2: Readonly<Record<string, string>> = {
  ...ESCAPES_3,
  "'": '&apos;',
  '\t': '    ',
  '\n': '\\n',
  '\r': '\\r',
};

// biome-ignore lint/suspicious/noControlCharactersInRegex: control characters have to be escaped
const SPECIAL_2 = /[&<>"'\u0000-\u001f\u007f]/g;

export const escapeForPacemaker2 = (value: string): string =>
  value.search(SPECIAL_2) === -1
    ? value
    : value.replace(
        SPECIAL_2,
        character => ESCAPES_2[character] ?? `\\${character.charCodeAt(0).toString(8).padStart(3, '0')}`,
      );

/**
 * A hash of the element with its whole content, the same on every node. The hash of each branch is cached, so that
 * after a change only the elements on the path to it are hashed again.
 */
export const fingerprintOf: (element: XmlElement) => string = memoize(element => {
  const parts = [element.name, String(element.attributes.length), ...element.attributes, element.text ?? ''];
  for (const child of element.children) parts.push(fingerprintOf(child));
  return md5Of(parts.join('\0'));
});
