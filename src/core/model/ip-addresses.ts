/** The spellings of IP addresses. The page also reads them, so `node:net` cannot be used. */

/** Programs disagree on whether a leading zero begins an octal number. */
export const isIpv4 = (text: string): boolean =>
  /^(?:(?:0|[1-9]\d{0,2})\.){4}$/.test(`${text}.`) && text.split('.').every(part => Number(part) < 256);

/** The parser of URLs checks the address. The pattern keeps the text within its brackets. */
export const isIpv6 = (text: string): boolean => /^[\da-f:.]+$/i.test(text) && URL.canParse(toUrl(text));

const toUrl = (ipv6Address: string): string => `http://[${ipv6Address}]`;

export const isAddress = (text: string): boolean => isIpv4(text) || isIpv6(text);

/** An IPv6 address has many spellings, and a URL has one of them. */
export const isSameAddress = (left: string, right: string): boolean =>
  isIpv6(left) && isIpv6(right)
    ? new URL(toUrl(left)).hostname === new URL(toUrl(right)).hostname
    : left === right;

/** An address, which can have a zone as in `fe80::1%eth0`, or a name. Digits and dots alone are no name. */
export const isHost = (text: string): boolean =>
  isAddress(text.replace(/%[\w.-]+$/, '')) || (/^\w[\w.-]*$/.test(text) && !/^[\d.]+$/.test(text));

/** Splits `192.0.2.9/24`, and removes the brackets of `[2001:db8::9]`. */
export function splitPrefix(text: string): { readonly address: string; readonly prefix: string | undefined } {
  const [address = '', prefix] = text.split(/\/(.*)/s);
  return { address: address.replace(/^\[(.*:.*)\]$/, '$1'), prefix };
}

/** Returns the length of the network part for `24` or `255.255.255.0`, if it fits the address. */
export function parseNetmask(text: string, address: string): number | undefined {
  if (/^\d{1,3}$/.test(text)) return Number(text) <= (isIpv4(address) ? 32 : 128) ? Number(text) : undefined;
  if (!isIpv4(text) || !isIpv4(address)) return undefined;
  const bits = text.split('.').map(part => Number(part).toString(2).padStart(8, '0'));
  return /^(1*)0*$/.exec(bits.join(''))?.[1]?.length;
}
