/** `crm corosync link`: shows the networks between the nodes, and changes them on all nodes. */

import { isIP } from 'node:net';
import type { RunContext } from '../../client/procedure-runner.ts';
import { type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import { lookUp } from '../../core/base/table.ts';
import { listProcedures } from '../../core/cib/procedure-records.ts';
import { readNodes } from '../../core/corosync/configuration.ts';
import { findSections, findValue, formatDocument, type Section } from '../../core/corosync/document.ts';
import {
  changeLink,
  type LinkChange,
  listLinks,
  MAX_LINKS,
  readLinkOptions,
  removeLink,
} from '../../core/corosync/links.ts';
import { adjustPings } from '../../core/corosync/pings.ts';
import { hasQuorumDevice } from '../../core/corosync/quorum-device.ts';
import { isSameNodeName } from '../../core/model/names.ts';
import type { Facts } from '../../planning/procedures/setup/facts.ts';
import { applyChange, revertChange } from '../../planning/procedures/setup/reconfigure.ts';
import { normalizeAddress } from '../../system/normalize-address.ts';
import { checkCorosyncConfiguration } from '../hosts/check-corosync.ts';
import { type ClusterHost, findClusterHosts, readCorosyncConfiguration } from '../hosts/cluster-hosts.ts';
import { runOnEach } from '../hosts/operations.ts';
import { findHostFailure } from '../hosts/run-on-hosts.ts';
import type { Command } from '../session/command.ts';
import type { Session } from '../session/session.ts';
import { withConfigurationLock } from '../setup/configuration-lock.ts';
import { runSetup, surveyHosts } from '../setup/run-setup.ts';

const allowUpTo = (highest: number, lowest = 1) => ({
  accepts: (text: string) => /^\d+$/.test(text) && Number(text) >= lowest && Number(text) <= highest,
  values: `a number from ${lowest} to ${highest}`,
});

/** The ranges are those of the library knet. Corosync finds a wrong value only when it starts the link. */
const OPTIONS = {
  knet_link_priority: allowUpTo(255, 0),
  knet_ping_interval: allowUpTo(3_600_000),
  knet_ping_timeout: allowUpTo(3_600_000),
  knet_ping_precision: allowUpTo(3_600_000),
  knet_pong_count: allowUpTo(255),
  knet_transport: { accepts: (text: string) => text === 'udp' || text === 'sctp', values: 'udp or sctp' },
  mcastport: allowUpTo(65_535),
};

/** A running Corosync cannot change them, nor the addresses of a link. */
const FIXED_OPTIONS = ['knet_transport', 'mcastport'];

interface LinkHost extends ClusterHost {
  readonly addresses: readonly string[];
  /** The ids of the nodes that each link reaches. Empty if Corosync does not run. */
  readonly connections: ReadonlyMap<number, readonly string[]>;
}

/** The hosts have the order of the nodes in the document. */
interface Cluster {
  readonly document: Section;
  readonly hosts: readonly LinkHost[];
}

/** The new corosync.conf, or the reason against it. */
type Outcome =
  { readonly document: Section; readonly result: string; readonly needsRestart?: boolean } | Failure;

const COMMAND = 'crm corosync link';
const CHANGES = { add: planAddition, update: planUpdate, remove: planRemoval };

const USAGE =
  'show | add NODE=ADDRESS … [options NAME=VALUE …] | update LINK [NODE=ADDRESS …] [options NAME=[VALUE] …] | remove LINK';

export const LINK_COMMAND: Command = {
  usage: USAGE,
  summary: 'show, add, change and remove the networks between the nodes',
  hasPlan: false,
  disturbsProcedures: false,
  help: `show    print the addresses and options of each link
add     add a link; it needs an address of each node
update  change options or addresses; an empty VALUE restores the default
remove  remove a link, unless it is the only one that connects two nodes

Options: ${Object.keys(OPTIONS).join(', ')}.

A change needs all hosts, and takes effect at once. Only a new address, mcastport or knet_transport of an existing link needs a
restart of the cluster. To avoid it, add a new link and remove the old one.`,
  run: (session, { words: [, action = '', ...words] }) => {
    if (action === 'show' && words.length === 0) return printLinks(session);
    const plan = lookUp(CHANGES, action);
    if (plan === undefined || words.length === 0) return session.error(`usage: link ${USAGE}`);
    return changeLinks(session, cluster => plan(cluster, words));
  },
  complete: (_, words) => {
    if (words.length === 1) return ['show', ...Object.keys(CHANGES)];
    return words.includes('options') ? Object.keys(OPTIONS).map(name => `${name}=`) : [];
  },
};

async function readKnetNodes(session: Session) {
  const document = await readCorosyncConfiguration(session);
  if (isExpectedFailure(document)) return document;
  const transport = findValue(document, 'totem.transport') ?? 'knet';
  if (transport === 'knet') return { document, hosts: await findClusterHosts(session, readNodes(document)) };
  return failWith(`Corosync uses the transport ${transport}; only knet has links`);
}

async function printLinks(session: Session): Promise<boolean> {
  const cluster = session.accept(await readKnetNodes(session));
  if (cluster === undefined) return false;
  const { document, hosts } = cluster;
  for (const link of listLinks(document)) {
    const nodes = readNodes(document).map(
      ({ id = '?', addresses }, i) =>
        `    Node ${id}: ${hosts[i]?.name}\t${addresses.get(link) ?? '(none)'}\n`,
    );
    const options = [...readLinkOptions(document, link)].map(([name, value]) => `    ${name}:\t${value}\n`);
    session.writeLine(`Link ${link}:\n  Node addresses:\n${nodes.join('')}\n  Options:\n${options.join('')}`);
  }
  return true;
}

async function changeLinks(session: Session, plan: (cluster: Cluster) => Outcome): Promise<boolean> {
  const before = session.accept(await readKnetNodes(session));
  if (before === undefined) return false;
  return withConfigurationLock(session, before.hosts, async context => {
    const first = session.accept(await surveyHosts(session, before.hosts));
    const cluster = first && session.accept(await inspectCluster(session));
    if (first === undefined || cluster === undefined) return false;
    const outcome = plan(cluster);
    if (isExpectedFailure(outcome))
      return (
        (await finishKilledChange(session, context, first, cluster.document)) &&
        session.error(outcome.message)
      );
    const { document, result, needsRestart = false } = outcome;
    const { hosts } = cluster;
    const isRunning = hosts.some(({ connections }) => connections.size > 0);
    if (hosts.length !== first.hosts.length)
      return session.error('the nodes have just changed; nothing was changed: try again');
    if (!(await checkCorosyncConfiguration(session, hosts, formatDocument(document)))) return false;
    const change = { hosts: first.hosts, document, needsRestart };
    const last = await runSetup(session, context, {
      command: COMMAND,
      first,
      decide: now => applyChange(now, change),
      giveBack: now => revertChange(now, change),
    });
    if (last === undefined) return false;
    session.writeLine(result);
    if (isRunning && needsRestart)
      session.warn(
        'the change needs "crm cluster restart --all". Until then, a node that restarts alone cannot use this link',
      );
    return true;
  });
}

/** A command that was killed before its reload has left its mark, and a file with other links than the running Corosync. */
async function finishKilledChange(
  session: Session,
  context: RunContext,
  first: Facts,
  document: Section,
): Promise<boolean> {
  const { status, hosts } = first;
  const count = readNodes(document).length * listLinks(document).length + Number(hasQuorumDevice(document));
  const isMarked =
    status && listProcedures(status.cib, status.now).some(({ command }) => command === COMMAND);
  if (
    !isMarked ||
    hosts.every(({ votes, loadedAddresses }) => votes === undefined || loadedAddresses.length === count)
  )
    return true;
  session.info('finishing the interrupted change of a link');
  return (
    (await runSetup(session, context, {
      command: COMMAND,
      first,
      decide: now => applyChange(now, { hosts, document }),
    })) !== undefined
  );
}

async function inspectCluster(session: Session): Promise<Cluster | Failure> {
  const cluster = await readKnetNodes(session);
  if (isExpectedFailure(cluster)) return cluster;
  const results = await runOnEach(session, cluster.hosts, { kind: 'read-links' });
  const failure = findHostFailure(cluster.hosts, results, 'read its addresses and links');
  if (failure !== undefined) return failure;
  const hosts = cluster.hosts.map((host, i): LinkHost => {
    const [interfaces = '', ...links] = (results[i]?.output ?? '').split(/^LINK ID /m);
    const findAll = (text: string, pattern: RegExp) =>
      [...text.matchAll(pattern)].map(([, value = '']) => value);
    return {
      ...host,
      addresses: findAll(interfaces, / inet6? ([^/ ]+)/g).map(normalizeAddress),
      connections: new Map(
        links.map(text => [Number.parseInt(text, 10), findAll(text, /nodeid:?\s*(\d+):\s*connected$/gm)]),
      ),
    };
  });
  return { document: cluster.document, hosts };
}

function planAddition(cluster: Cluster, words: readonly string[]): Outcome {
  const { document, hosts } = cluster;
  const link = [...Array(MAX_LINKS).keys()].find(number => !listLinks(document).includes(number));
  if (link === undefined) return failWith(`Corosync can use at most ${MAX_LINKS} links`);
  const change = parseChange(cluster, link, words);
  if (isExpectedFailure(change)) return change;
  const missing = hosts.filter((_, i) => !change.addresses.has(i)).map(({ name }) => name);
  if (missing.length > 0)
    return failWith(`a new link needs an address of each node, also of: ${missing.join(', ')}`);
  const changed = adjustPings(changeLink(document, link, change), { before: document });
  const problem = findLinkProblem(changed, link);
  return problem ? failWith(problem) : { document: changed, result: `Link ${link} was added.` };
}

function planUpdate(cluster: Cluster, [number = '', ...words]: readonly string[]): Outcome {
  const { document } = cluster;
  const link = parseLink(document, number);
  if (isExpectedFailure(link)) return link;
  if (words.length === 0) return failWith('link update needs NODE=ADDRESS, or options NAME=VALUE');
  const change = parseChange(cluster, link, words);
  if (isExpectedFailure(change)) return change;
  const changed = changeLink(document, link, change);
  const formatFixedParts = (source: Section): string =>
    [
      ...readNodes(source).map(({ addresses }) => normalizeAddress(addresses.get(link) ?? '')),
      ...FIXED_OPTIONS.map(name => readLinkOptions(source, link).get(name)),
    ].join();
  const needsRestart = formatFixedParts(changed) !== formatFixedParts(document);
  const problem =
    (change.addresses.size > 0 ? findIdentityProblem(document, link) : undefined) ??
    findLinkProblem(changed, link);
  return problem
    ? failWith(problem)
    : { document: changed, result: `Link ${link} was changed.`, needsRestart };
}

function planRemoval({ document, hosts }: Cluster, [number = '', extra]: readonly string[]): Outcome {
  if (extra !== undefined) return failWith('usage: link remove LINK');
  const link = parseLink(document, number);
  if (isExpectedFailure(link)) return link;
  if (listLinks(document).length === 1) return failWith(`link ${link} is the last one`);
  for (const { name, connections } of hosts) {
    const others = [...connections].flatMap(([other, ids]) => (other === link ? [] : ids));
    const lostId = connections.get(link)?.find(id => !others.includes(id));
    if (lostId === undefined) continue;
    const peer =
      hosts[readNodes(document).findIndex(({ id }) => id === Number(lostId))]?.name ?? `node ${lostId}`;
    return failWith(
      `only link ${link} connects ${name} with ${peer}, so one of them would be fenced; "corosync status" shows the links`,
    );
  }
  const problem = findIdentityProblem(document, link);
  return problem
    ? failWith(problem)
    : { document: removeLink(document, link), result: `Link ${link} was removed.` };
}

function parseLink(document: Section, word: string): number | Failure {
  const links = listLinks(document);
  return (
    links.find(link => String(link) === word) ??
    failWith(`there is no link "${word}", only: ${links.join(', ')}`)
  );
}

function parseChange(
  { document, hosts }: Cluster,
  link: number,
  words: readonly string[],
): LinkChange | Failure {
  const keyword = words.includes('options') ? words.indexOf('options') : words.length;
  if (keyword === words.length - 1) return failWith('"options" needs NAME=VALUE');
  const addresses = new Map<number, string>();
  const options = new Map<string, string>();
  for (const [i, word] of words.entries()) {
    if (i === keyword) continue;
    const [, name, value = ''] = /^([^=]+)=(.*)$/.exec(word) ?? [];
    if (name === undefined)
      return failWith(`"${word}" is not ${i < keyword ? 'NODE=ADDRESS' : 'NAME=VALUE'}`);
    if (i > keyword) {
      const problem = findOptionProblem(name, value);
      if (problem !== undefined) return failWith(problem);
      options.set(name, value);
      continue;
    }
    const position = hosts.findIndex(host => isSameNodeName(host.name, name));
    if (position < 0) return failWith(`corosync.conf has no node ${name}`);
    if (addresses.has(position)) return failWith(`${name} has two addresses for link ${link}`);
    const problem = findAddressProblem({ document, hosts }, { link, position, address: value });
    if (problem !== undefined) return failWith(problem);
    addresses.set(position, value);
  }
  return { addresses, options };
}

function findOptionProblem(name: string, value: string): string | undefined {
  const option = lookUp(OPTIONS, name);
  if (option === undefined) return `a link has no option ${name}, only: ${Object.keys(OPTIONS).join(', ')}`;
  return value === '' || option.accepts(value)
    ? undefined
    : `${name} must be ${option.values}, not "${value}"`;
}

function findAddressProblem(
  { document, hosts }: Cluster,
  { link, position, address }: { readonly link: number; readonly position: number; readonly address: string },
): string | undefined {
  if (isIP(address) === 0) return `"${address}" is not an IP address`;
  const normal = normalizeAddress(address);
  if (!hosts[position]?.addresses.includes(normal))
    return `${hosts[position]?.name} has no interface with the address ${address}`;
  const [usingLink] =
    [...(readNodes(document)[position]?.addresses ?? [])].find(
      ([other, text]) => other !== link && normalizeAddress(text) === normal,
    ) ?? [];
  return usingLink === undefined ? undefined : `link ${usingLink} already uses the address ${address}`;
}

function findLinkProblem(document: Section, link: number): string | undefined {
  const addresses = readNodes(document).map(node => normalizeAddress(node.addresses.get(link) ?? ''));
  const repeated = addresses.find((address, i) => addresses.indexOf(address) < i);
  if (repeated !== undefined) return `two nodes would have the address ${repeated}`;
  if (addresses.some(address => isIP(address) === 4) && addresses.some(address => isIP(address) === 6))
    return 'a link cannot have both IPv4 and IPv6 addresses';
  const options = readLinkOptions(document, link);
  return options.has('knet_ping_interval') === options.has('knet_ping_timeout')
    ? undefined
    : 'set knet_ping_interval and knet_ping_timeout together';
}

/** Corosync and the cluster manager derive a missing id or name of a node from its address in link 0. */
function findIdentityProblem(document: Section, link: number): string | undefined {
  const isComplete = (node: Section) => ['name', 'nodeid'].every(key => findValue(node, key) !== undefined);
  return link !== 0 || findSections(document, 'nodelist.node').every(isComplete)
    ? undefined
    : 'the addresses of link 0 identify the nodes; first give each node a name and a nodeid in corosync.conf';
}
