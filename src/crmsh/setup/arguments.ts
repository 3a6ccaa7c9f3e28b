/** The options of `crm cluster init`, `join`, `remove`, `timing` and `adopt`, with the names of crmsh, and those for remote nodes. */
import { type ParseArgsOptionsConfig, parseArgs } from 'node:util';
import { describeError, type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import type { QuorumDevice } from '../../core/corosync/quorum-device.ts';
import { TIMINGS, type Timing } from '../../core/corosync/timing.ts';
import type { Session } from '../session/session.ts';

const YES = { yes: { type: 'boolean', short: 'y' }, quiet: { type: 'boolean', short: 'q' } } as const;
const FORCE = { force: { type: 'boolean', short: 'F' } } as const;
const ERASE = { erase: { type: 'boolean' } } as const;
const NEW_NODE = {
  ...YES,
  ...FORCE,
  ...ERASE,
  interface: { type: 'string', short: 'i', multiple: true },
  'use-ssh-agent': { type: 'boolean' },
} as const;

const INIT_OPTIONS = {
  ...NEW_NODE,
  name: { type: 'string', short: 'n' },
  node: { type: 'string', short: 'N', multiple: true },
  nodes: { type: 'string', multiple: true },
  ipv6: { type: 'boolean', short: 'I' },
  'admin-ip': { type: 'string', short: 'A' },
  transport: { type: 'string', short: 't' },
  // Options of crmsh 4. knet always uses unicast, and an existing ssh key is always kept.
  unicast: { type: 'boolean', short: 'u' },
  multicast: { type: 'boolean', short: 'U' },
  'no-overwrite-sshkey': { type: 'boolean' },
  'multi-heartbeats': { type: 'boolean', short: 'M' },
  'qnetd-hostname': { type: 'string' },
  'qdevice-port': { type: 'string' },
  'qdevice-algo': { type: 'string' },
  'qdevice-tie-breaker': { type: 'string' },
  'qdevice-tls': { type: 'string' },
  'sbd-device': { type: 'string', short: 's', multiple: true },
  'enable-sbd': { type: 'boolean', short: 'S' },
  watchdog: { type: 'string', short: 'w' },
  fast: { type: 'boolean' },
} as const satisfies ParseArgsOptionsConfig;

const JOIN_OPTIONS = {
  ...NEW_NODE,
  'cluster-node': { type: 'string', short: 'c' },
} as const satisfies ParseArgsOptionsConfig;

const REMOVE_OPTIONS = {
  ...YES,
  'cluster-node': { type: 'string', short: 'c', multiple: true },
  ...FORCE,
  ...ERASE,
  qdevice: { type: 'boolean' },
} as const satisfies ParseArgsOptionsConfig;

/** Parses the words of a command. Fails for an unknown option. */
export function parseOptions<T extends ParseArgsOptionsConfig>(words: readonly string[], options: T) {
  try {
    return parseArgs({ args: [...words], options, allowPositionals: true });
  } catch (error) {
    // Further sentences of Node.js advise on words that begin with a dash.
    const [fact = ''] = describeError(error).split(/\.\s/);
    return failWith(fact);
  }
}

/** With `--yes`, confirms all questions of the command. */
export async function runWithAnswers(
  session: Session,
  yes: boolean | undefined,
  command: () => Promise<boolean>,
): Promise<boolean> {
  const earlier = session.options.yes === true;
  session.options.yes = earlier || yes === true;
  try {
    return await command();
  } finally {
    session.options.yes = earlier;
  }
}

/** An unset variable in a script leaves an empty word. */
function parseSetup<T extends typeof FORCE & ParseArgsOptionsConfig>(
  session: Session,
  words: readonly string[],
  options: T,
) {
  const empty = words.findIndex(word => /^(?:--[\w-]+=)?\s*$/.test(word));
  if (empty >= 0)
    return failWith(`${words[empty]?.trim() || words[empty - 1] || 'the command'} has an empty value`);
  const parsed = parseOptions(words, options);
  return isExpectedFailure(parsed)
    ? parsed
    : { ...parsed, isForced: session.options.force || 'force' in parsed.values };
}

export async function runInit(session: Session, words: readonly string[]): Promise<boolean> {
  const parsed = session.accept(parseSetup(session, words, INIT_OPTIONS));
  if (parsed === undefined) return false;
  const { values, positionals, isForced } = parsed;
  const [stage] = positionals;
  if (stage !== undefined && stage !== 'qdevice' && stage !== 'sbd') {
    return session.error(`init has no stage "${stage}": it does everything; other hosts are named with -N`);
  }
  const otherHosts = [...(values.node ?? []), ...(values.nodes ?? [])].flatMap(
    text => text.match(/[^\s,;]+/g) ?? [],
  );
  if (stage !== undefined && otherHosts.length > 0)
    return session.error(`init ${stage} acts on all nodes, and takes no -N`);
  if (stage !== undefined && values.erase === true)
    return session.error(`init ${stage} keeps the cluster, and takes no --erase`);
  const disks = (values['sbd-device'] ?? []).flatMap(text => text.split(';')).filter(path => path !== '');
  const timing: Timing = values.fast === true ? 'fast' : 'default';
  const sbd = { disks, watchdog: values.watchdog, isForced: isForced && stage === 'sbd', timing };
  const usesSbd =
    stage === 'sbd' || disks.length > 0 || values['enable-sbd'] === true || values.watchdog !== undefined;
  if (usesSbd && disks.length > 0 === (values['enable-sbd'] === true))
    return session.error('sbd needs either shared disks (-s DISK), or -S to use only the watchdogs');
  if (stage === 'sbd') {
    const { initializeSbd } = await import('./sbd/changes.ts');
    return runWithAnswers(session, values.yes, () => initializeSbd(session, sbd));
  }
  const device = readQuorumDevice(values);
  if (isExpectedFailure(device)) return session.error(device.message);
  if (stage === 'qdevice') {
    if (device === undefined) return session.error('usage: init qdevice --qnetd-hostname HOST');
    const { addQuorumDevice } = await import('./quorum-device.ts');
    return runWithAnswers(session, values.yes, () => addQuorumDevice(session, device, timing));
  }
  const transport = values.multicast === true ? 'udp (multicast)' : (values.transport ?? 'knet');
  if (transport !== 'knet') {
    return session.error(`the transport ${transport} has neither encryption nor several links; use knet`);
  }
  const { initializeCluster } = await import('./init.ts');
  return runWithAnswers(session, values.yes, () =>
    initializeCluster(session, {
      clusterName: values.name ?? 'hacluster',
      otherHosts,
      erases: values.erase === true,
      timing,
      usesAgent: values['use-ssh-agent'] === true,
      interfaces: values.interface ?? [],
      usesIpv6: values.ipv6 === true,
      ...(device === undefined ? {} : { quorumDevice: device }),
      ...(usesSbd ? { sbd } : {}),
      ...(values['admin-ip'] === undefined ? {} : { adminAddress: values['admin-ip'] }),
    }),
  );
}

const DEVICE_VALUES = {
  'qdevice-algo': ['ffsplit', 'lms'],
  'qdevice-tls': ['on', 'off', 'required'],
} as const;

function readQuorumDevice(
  values: { readonly [Name in keyof typeof INIT_OPTIONS]?: unknown },
): QuorumDevice | Failure | undefined {
  const read = (name: keyof typeof INIT_OPTIONS) => values[name] as string | undefined;
  const host = read('qnetd-hostname');
  const [port, tieBreaker] = [read('qdevice-port'), read('qdevice-tie-breaker')];
  if (host === undefined) {
    const option = Object.keys(values).find(name => name.startsWith('qdevice-'));
    return option === undefined ? undefined : failWith(`--${option} needs --qnetd-hostname`);
  }
  if (port !== undefined && !(/^[1-9]\d*$/.test(port) && Number(port) <= 65_535))
    return failWith('--qdevice-port must be a number from 1 to 65535');
  for (const [name, allowed] of Object.entries(DEVICE_VALUES)) {
    const value = read(name as keyof typeof DEVICE_VALUES);
    if (value !== undefined && !(allowed as readonly string[]).includes(value))
      return failWith(`--${name} must be one of: ${allowed.join(', ')}`);
  }
  return {
    host,
    algorithm: read('qdevice-algo') ?? 'ffsplit',
    tls: read('qdevice-tls') ?? 'on',
    ...(port === undefined ? {} : { port }),
    ...(tieBreaker === undefined ? {} : { tieBreaker }),
  };
}

/** Returns nothing without a terminal, or after an empty answer. */
async function askForMember({ promptUser, options }: Session): Promise<string | undefined> {
  if (options.answerNo) return undefined;
  return (await promptUser?.('Name or address of a node of the cluster: '))?.trim() || undefined;
}

export async function runJoin(session: Session, words: readonly string[]): Promise<boolean> {
  const parsed = session.accept(parseSetup(session, words, JOIN_OPTIONS));
  if (parsed === undefined) return false;
  const { values, positionals, isForced } = parsed;
  const replacement = positionals.find(word => word.startsWith('replace='));
  const member =
    values['cluster-node'] ??
    positionals.find(word => word !== replacement) ??
    (values.yes ? undefined : await askForMember(session));
  if (member === undefined) return session.error('usage: join -c HOST, where HOST is a node of the cluster');
  const { joinCluster } = await import('./join.ts');
  return runWithAnswers(session, values.yes, () =>
    joinCluster(session, {
      member,
      replaced: replacement?.slice('replace='.length),
      interfaces: values.interface ?? [],
      erases: values.erase === true,
      isForced,
      usesAgent: values['use-ssh-agent'] === true,
    }),
  );
}

export async function runRemove(session: Session, words: readonly string[]): Promise<boolean> {
  const parsed = session.accept(parseSetup(session, words, REMOVE_OPTIONS));
  if (parsed === undefined) return false;
  const { values, positionals, isForced } = parsed;
  const names = [...(values['cluster-node'] ?? []), ...positionals];
  if (values.qdevice === true) {
    if (names.length > 0) return session.error('remove takes either nodes or --qdevice');
    const { deleteQuorumDevice } = await import('./quorum-device.ts');
    return runWithAnswers(session, values.yes, () => deleteQuorumDevice(session));
  }
  if (names.length === 0) return session.error('usage: remove NODE …');
  const { removeNodes } = await import('./remove.ts');
  const options = { isForced, erases: values.erase === true };
  return runWithAnswers(session, values.yes, () => removeNodes(session, names, options));
}

export async function runTiming(session: Session, words: readonly string[]): Promise<boolean> {
  const parsed = session.accept(parseOptions(words, YES));
  if (parsed === undefined) return false;
  const [word, extra] = parsed.positionals;
  const { changeTiming, showTiming } = await import('./timing.ts');
  if (word === undefined) return showTiming(session);

  const timing = TIMINGS.find(name => name === word);
  if (timing === undefined || extra !== undefined) return session.error('usage: timing [-y] [fast|default]');
  const isForced = session.options.force;
  return runWithAnswers(session, parsed.values.yes, () => changeTiming(session, timing, { isForced }));
}

const REMOTE_OPTIONS = {
  ...YES,
  name: { type: 'string', short: 'n' },
  guest: { type: 'string', short: 'g' },
  standby: { type: 'boolean' },
} as const satisfies ParseArgsOptionsConfig;

export async function runAddRemote(session: Session, words: readonly string[]): Promise<boolean> {
  const parsed = session.accept(parseOptions(words, REMOTE_OPTIONS));
  if (parsed === undefined) return false;
  const { values, positionals } = parsed;
  const [host] = positionals;
  if (host === undefined || positionals.length > 1) return session.error('usage: add-remote HOST');
  if (!/^(?:\w\S*@)?\w[\w.:%-]*$/.test(host))
    return session.error(`${host} is neither a host name nor an address`);
  const options = { host, name: values.name, container: values.guest, isStandby: values.standby === true };
  const { addRemoteHost } = await import('./remote-hosts.ts');
  return runWithAnswers(session, values.yes, () => addRemoteHost(session, options));
}

export async function runRemoveRemote(session: Session, words: readonly string[]): Promise<boolean> {
  const parsed = session.accept(parseOptions(words, YES));
  if (parsed === undefined) return false;
  const [name, extra] = parsed.positionals;
  if (name === undefined || extra !== undefined) return session.error('usage: remove-remote NODE');
  const { removeRemoteHost } = await import('./remote-hosts.ts');
  return runWithAnswers(session, parsed.values.yes, () => removeRemoteHost(session, name));
}

export async function runAdopt(session: Session, words: readonly string[]): Promise<boolean> {
  const parsed = session.accept(parseOptions(words, YES));
  if (parsed === undefined) return false;
  const { values, positionals } = parsed;
  if (positionals.length === 0) return session.error('usage: adopt PACKAGE …');
  const { adoptCluster } = await import('./adopt.ts');
  return runWithAnswers(session, values.yes, () => adoptCluster(session, positionals));
}
