/** The types of the parameters of recipes. Each converts the ordinary spellings to the one that the agent needs. */
import { lookUp } from '../../base/table.ts';
import { checkDuration } from '../../cib/validate/values.ts';
import { parseBoolean } from '../../model/boolean.ts';
import { isAddress, isHost, parseNetmask, splitPrefix } from '../../model/ip-addresses.ts';
import { findCheckMistake } from '../../model/url-check.ts';

export type Values = Readonly<Record<string, string>>;

export interface ParameterType {
  /** Continues the word "expected" in a refusal. */
  readonly expected: string;
  readonly example: string;
  /** Returns `undefined` for a wrong value. `others` has all values, as the user has written them. */
  readonly read: (text: string, others: Values) => string | undefined;
  /** A more exact refusal than the one from `expected`. */
  readonly explain?: (text: string) => string | undefined;
  /** The values that the text contains for other parameters. */
  readonly imply?: (text: string) => Values;
}

const keepIf = (isValid: boolean, text: string): string | undefined => (isValid ? text : undefined);

const matching =
  (pattern: RegExp) =>
  (text: string): string | undefined =>
    keepIf(pattern.test(text), text);

/** Reads items with commas or blanks between them. */
const listing =
  (isItem: (item: string) => boolean, separator: string) =>
  (text: string): string | undefined => {
    const items = text.match(/[^,\s]+/g) ?? [];
    return keepIf(items.length > 0 && items.every(isItem), items.join(separator));
  };

export const TEXT: ParameterType = { expected: 'one line of text', example: 'The shop', read: text => text };

export const NAME: ParameterType = {
  expected: 'one name',
  example: 'shop',
  read: matching(/^[^\s,/-][^\s,/]*$/),
};

export const NAMES: ParameterType = {
  expected: 'names with commas between them',
  example: 'node2,node3',
  read: listing(name => NAME.read(name, {}) !== undefined, ','),
};

export const ID: ParameterType = {
  expected: 'an id: a letter or "_", then letters, digits, "_", "-" and "."',
  example: 'site',
  read: matching(/^[\p{L}_][\p{L}\p{N}_.-]*$/u),
};

export const BOOLEAN: ParameterType = {
  expected: 'true or false',
  example: 'true',
  read: text => parseBoolean(text)?.toString(),
};

export const EXTERNAL_STORAGE: ParameterType = {
  expected: 'the word external',
  example: 'external',
  read: matching(/^external$/),
};

export const COUNT: ParameterType = {
  expected: 'a whole number above 0',
  example: '3',
  read: matching(/^0*[1-9]\d{0,5}$/),
};

export const chooseFrom = (first: string, ...others: readonly string[]): ParameterType => ({
  expected: [first, ...others].join(' or '),
  example: first,
  read: text => [first, ...others].find(choice => choice === text.toLowerCase()),
});

export const PATH: ParameterType = {
  expected: 'a path that begins with "/"',
  example: '/srv/shop',
  read: matching(/^\//),
};

/** Commas separate only before a "/", because a name can contain one. */
export const PATHS: ParameterType = {
  expected: 'paths that begin with "/"',
  example: '/etc/shop',
  read: text => matching(/^\/\S*(?: \/\S*)*$/)(text.replace(/\s*,\s*(?=\/)|\s+/g, ' ')),
};

/** The stop of a file system kills the processes that use it. */
export const MOUNT_POINT: ParameterType = {
  ...PATH,
  expected: 'a path that begins with "/", but not the root',
  read: matching(/^\/[/.]*[^/.]/),
};

export const ADDRESS: ParameterType = {
  expected: 'an IPv4 or IPv6 address',
  example: '192.0.2.9',
  read: text => {
    const { address, prefix } = splitPrefix(text);
    const isValid = isAddress(address) && (prefix === undefined || Boolean(parseNetmask(prefix, address)));
    return keepIf(isValid, address);
  },
  imply: text => {
    const { prefix } = splitPrefix(text);
    return prefix === undefined ? {} : { cidr_netmask: prefix };
  },
};

export const NETMASK: ParameterType = {
  expected: 'a length from 1 to 32, or to 128 for IPv6, that agrees with one in ip',
  example: '24',
  read: (text, { ip = '::' }) => {
    const { address, prefix } = splitPrefix(ip);
    const length = parseNetmask(text.replace(/^\//, ''), address);
    const agrees = prefix === undefined || parseNetmask(prefix, address) === length;
    return keepIf(Boolean(length) && agrees, String(length));
  },
};

/** `ip link` prints a VLAN as `eth0.10@eth0`. */
export const INTERFACE: ParameterType = {
  expected: 'the name of one interface',
  example: 'eth0',
  read: text => NAME.read(text.replace(/(?:@.*|:)$/, ''), {}),
};

export const HOSTS: ParameterType = {
  expected: 'addresses or host names',
  example: '192.0.2.1',
  read: listing(isHost, ' '),
};

export const UNIT: ParameterType = {
  expected: 'the name of a unit, without its folder',
  example: 'shop',
  read: text => matching(/^\w[\w.@-]*$/)(text.replace(/^systemd:/, '')),
};

export const MAIL_ADDRESSES: ParameterType = {
  expected: 'mail addresses or accounts',
  example: 'admin@example.com',
  read: text => {
    const addresses = text.replace(/^mailto:/i, '');
    const words = addresses.match(/[^,\s]+/g) ?? [];
    return keepIf(words.length > 0 && words.every(word => /^[^@-][^@]*(?:@[^@]+)?$/.test(word)), addresses);
  },
};

/** Their source is no path, and has no colon. */
const SOURCE_IS_NAME = /^(?:tmpfs|overlay|overlayfs|zfs|cvfs|rozofs|efs|none|9p|virtiofs|fuse\..*)$/i;

/** The spellings of /etc/fstab, such as `UUID=…`, become udev's links, because older agents cannot start with them. */
export const DEVICE: ParameterType = {
  expected: 'the path of a device, UUID=…, LABEL=… or SERVER:/FOLDER',
  example: '/dev/disk/by-id/DISK',
  read: (text, { fstype = '' }) => {
    const [, tag, , name] = /^((?:PART)?(?:UUID|LABEL))=("?)([\w#+.:=@-]+)\2$/i.exec(text) ?? [];
    if (tag !== undefined) return `/dev/disk/by-${tag.toLowerCase()}/${name}`;
    return keepIf(/^(?:\/|-[UL]|--(?:uuid|label)|[^=]*:)/.test(text) || SOURCE_IS_NAME.test(fstype), text);
  },
};

export const FILE_SYSTEM_TYPE: ParameterType = {
  expected: 'the name of a type',
  example: 'xfs',
  read: text => matching(/^\w[\w.+-]*$/)(text.toLowerCase()),
};

/** /etc/exports has them in brackets. */
export const OPTION_LIST: ParameterType = {
  expected: 'options with commas between them',
  example: 'rw,sync',
  read: text => matching(/^[^\s(,-]\S*$/)(text.replace(/^\((.*)\)$/, '$1').replace(/\s*,\s*/g, ',')),
};

export const VOLUME_GROUP: ParameterType = {
  expected: 'the name of a volume group, without a volume',
  example: 'data',
  read: text => matching(/^[\w+.][\w+.-]*$/)(text.replace(/^\/dev\/([^/]+)\/?$/, '$1')),
};

export const NFS_CLIENTS: ParameterType = {
  expected: 'one host, network, pattern or @netgroup, without options',
  example: '192.0.2.0/24',
  read: text => {
    if (!/^[\d./]+$/.test(text)) return matching(/^[^\s,()]+$/)(text);
    const { address, prefix = '32' } = splitPrefix(text);
    return keepIf(isAddress(address) && parseNetmask(prefix, address) !== undefined, text);
  },
};

export const NFS_ID: ParameterType = {
  expected: 'a number, a UUID or root',
  example: '1',
  read: matching(/^(?:\d+|root|(?:[\da-fA-F][:-]?){32})$/),
};

export const GALERA_ADDRESS: ParameterType = {
  expected: 'gcomm:// and the names of the nodes',
  example: 'gcomm://node1,node2,node3',
  read: text => {
    const [, list = '', options = ''] = /^(?:gcomm:\/\/)?([^?]*)(\?\S*)?$/i.exec(text) ?? [];
    const nodes = listing(node => isHost(splitPrefix(node.replace(/:\d+$/, '')).address), ',')(list);
    return nodes?.includes('/') === false ? `gcomm://${nodes}${options}` : undefined;
  },
};

/** The option of the URL check with this name judges the value. */
const checking = (option: string): Pick<ParameterType, 'read' | 'explain'> => ({
  read: text => keepIf(findCheckMistake(option, text) === undefined, text),
  explain: text => findCheckMistake(option, text),
});

export const CHECK_URL: ParameterType = {
  expected: 'a URL with http://, https:// or tcp://, the last with a port',
  example: 'http://localhost:8080/health',
  ...checking('check-url'),
};

export const CHECK_ADDRESS: ParameterType = {
  expected: 'an IPv4 or IPv6 address',
  example: '127.0.0.1',
  ...checking('check-address'),
};

export const CHECK_TIMEOUT: ParameterType = {
  expected: 'a duration',
  example: '2s',
  ...checking('check-timeout'),
};

export const CHECK_DURATION: ParameterType = {
  expected: 'a duration',
  example: '2min',
  read: text => keepIf((checkDuration(text) ?? findCheckMistake('check-restart', text)) === undefined, text),
};

/** Units of 1024, as in the settings of systemd. */
const MEBIBYTES: Readonly<Record<string, number>> = { m: 1, g: 1024, t: 1024 ** 2 };

/** The scheduler's capacities have 32 bits. */
const MAX_MEBIBYTES = 2 ** 31 - 1;

/** Converts to MiB, and rounds up. */
export const MEMORY: ParameterType = {
  expected: 'a number of MiB, or a size with M, G or T',
  example: '2G',
  read: text => {
    const [, number, unit = 'm'] = /^(\d+(?:\.\d+)?) ?(?:([mgt])(?:i?b)?)?$/i.exec(text) ?? [];
    const amount = Math.ceil(Number(number) * (lookUp(MEBIBYTES, unit.toLowerCase()) ?? 0));
    return keepIf(amount > 0 && amount <= MAX_MEBIBYTES, String(amount));
  },
};
