/** The spellings of IP addresses. The page also reads them, so `node:net` cannot be used. */

/** Programs disagree on whether a leading zero begins an octal number. */
export const isIpv4 = (text: string): boolean =>
  /^(?:(?:0|[1-9]\d{0,2})\.){4}$/.test(`${text}.`) && text.split('.').every(part => Number(part) < 256);

export function isIpv6(text: string): boolean {
  const halves = text.replace(/(?<=:)[\d.]+$/, end => (isIpv4(end) ? '0:0' : end)).split('::');
  const groups = halves.flatMap(half => (half === '' ? [] : half.split(':')));
  const hasAllGroups = halves.length === 1 ? groups.length === 8 : halves.length === 2 && groups.length < 8;
  return hasAllGroups && groups.every(group => /^[\da-f]{1,4}$/i.test(group));
}

export const isAddress = (text: string): boolean => isIpv4(text) || isIpv6(text);

/** The eight numbers of an IPv6 address. */
function listGroups(address: string): readonly number[] {
  const parseGroup = (group: string): readonly number[] => {
    if (!isIpv4(group)) return [Number.parseInt(group, 16)];
    const [first = 0, second = 0, third = 0, fourth = 0] = group.split('.').map(Number);
    return [first * 256 + second, third * 256 + fourth];
  };

  const [head = [], tail = []] = address
    .split('::')
    .map(half => half.match(/[^:]+/g)?.flatMap(parseGroup) ?? []);
  return [...head, ...new Array<number>(8 - head.length - tail.length).fill(0), ...tail];
}

/** An IPv6 address has many spellings. */
export const isSameAddress = (left: string, right: string): boolean =>
  isIpv6(left) && isIpv6(right) ? listGroups(left).join() === listGroups(right).join() : left === right;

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
