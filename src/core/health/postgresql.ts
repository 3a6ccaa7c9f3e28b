/** The states that the agent for PostgreSQL publishes as node attributes. */

import { parseState } from '../cib/copy-attributes.ts';
import { sectionOf } from '../cib/sections.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { AGENT, nameAttributes } from '../postgresql/attributes.ts';
import { type HeldSlot, parseHeldSlots } from '../postgresql/logical-slots.ts';
import { findRestoredNode, formatFinish, formatScript, nameRestoreBan } from '../postgresql/restore-ban.ts';
import { type DatabaseRecord, findRecord, listRecordedNodes, readRecord } from '../replication/record.ts';
import { COMMITS_WAIT, type CopyState, readCopyState } from '../replication/states.ts';
import { getDisplayId } from '../report/status/resource-properties.ts';
import type { ClusterStatus, NodeStatus, ResourceStatus } from '../status/cluster-status.ts';
import { findSite, findSiteAttribute, listNodesAtOtherSites } from './database-sites.ts';
import type { Finding } from './problems.ts';
import { isRedisCopy } from './redis.ts';

export const isCopy = ({ agent }: ResourceStatus): boolean =>
  agent?.type === AGENT.type && agent.provider === AGENT.provider;

/** `id` is that of the clone, and `server` that of its primitive. */
export const listDatabases = ({ resources }: ClusterStatus) =>
  resources.flatMap(({ id, children }) => {
    const primitive = children.find(isCopy);
    return primitive === undefined
      ? []
      : { id, server: getDisplayId(primitive), primitive, instances: children };
  });

/** The agent for Redis publishes the state of its copy in the same attribute. */
export const hasCopyState = (instance: ResourceStatus): boolean => isCopy(instance) || isRedisCopy(instance);

const listCopies = (instances: readonly ResourceStatus[]) =>
  instances
    .filter(hasCopyState)
    .flatMap(instance => {
      const names = nameAttributes(getDisplayId(instance));
      return instance.activeOn.flatMap(({ name, online, attributes }) => {
        const state = attributes.get(names.state);
        if (!online || state === undefined) return [];
        return {
          node: name,
          state,
          kept: attributes.get(names.kept),
          refusal: attributes.get(names.refusedSettings),
          untried: attributes.get(names.untriedSettings),
          limit: attributes.get(names.connections),
        };
      });
    })
    .sort((left, right) => (left.node < right.node ? -1 : 1));

/** The states of the copies, for the instances or their clone, whose row is folded at first. Empty for another agent. */
export const describeCopies = (resources: readonly ResourceStatus[]): string =>
  listCopies(resources.flatMap(resource => [resource, ...resource.children]))
    .map(({ node, state }) => `${node} ${state}`)
    .join('; ');

/**
 * Whether a load balancer should send no reads to the copy, although the cluster has started it. Without a primary, the data of each
 * running standby are as new as they get. False for another agent.
 */
export const isUnfitForReads = (status: ClusterStatus, resource: string, node: string): boolean =>
  listDatabases(status).some(({ id, server, instances }) => {
    const state = listCopies(instances).find(copy => copy.node === node)?.state;
    if (state === undefined || ![id, server].includes(stripInstanceNumber(resource))) return false;
    const hasPrimary = instances.some(
      ({ role, activeOn }) => role === 'Promoted' && activeOn.some(({ online }) => online),
    );
    const { condition, lacksServer, isStreaming, isStandby } = readCopyState(state);
    if (condition === 'waiting') return hasPrimary || lacksServer;
    return hasPrimary ? !isStreaming : !isStandby;
  });

type Judgement = Omit<Finding, 'kind'>;

function adviseOnConflict(id: string, node: string, { isManualConflict }: CopyState): string {
  const replace = formatScript('postgresql', id, `replace=${node}`);
  return isManualConflict
    ? `"${formatFinish(id, node)}" makes it the primary, and sets the other copies aside. "${replace}" sets it aside.`
    : `No node is promoted beside it. Save the data that you need; then "${replace}" makes a new copy.`;
}

function adviseOnWait(id: string, node: string, { isManualConflict, newerCopy }: CopyState): string {
  if (isManualConflict) return 'Decide about that copy first.';
  const takeover = formatScript('postgresql-takeover', id, `primary=${node} --plan`);
  // Only a present node reports a mark.
  if (newerCopy !== undefined && newerCopy !== node)
    return `If a takeover or a restore has left those commits behind, "${formatScript('postgresql', id, `replace=${newerCopy}`)}" sets them aside. Otherwise "${takeover}" shows the choices.`;
  return `Bring back the node with the newest data. If it is online, "crm_resource --why -r ${id}" shows what delays its promotion. If those data are gone, "${takeover}" shows the loss.`;
}

/** Its agent can neither promote that copy, nor release the commits that wait for a lost standby. */
export const isHindered = (instance: ResourceStatus, { attributes }: NodeStatus): boolean =>
  hasCopyState(instance) &&
  parseState(attributes.get(nameAttributes(getDisplayId(instance)).state) ?? '').condition === 'hindered';

/** The cause of the problem of a primary that runs, but confirms no write. */
export const WAITING_COMMITS = 'waiting-commits';

/** The cause of the problem of a database whose confirmed commits are at one site. */
export const ONE_SITE = 'one-site';

const PASSING = { noWarning: 'passing', noAlert: 'passing' } as const;

function judgeState(id: string, node: string, state: string): Judgement | undefined {
  const facts = readCopyState(state);
  const { condition, details, lacksPassword, hasFailedRepair } = facts;
  const copy = `${id} on ${node}`;
  const common = { severity: 'attention', cause: condition } as const;

  // These have the cause of a `hindered` copy, so that one alert lasts through all attempts.
  if (lacksPassword || hasFailedRepair)
    return {
      ...common,
      cause: 'hindered',
      text: `${copy}: ${condition === 'hindered' ? details : state}`,
      details: lacksPassword
        ? `"${formatScript('postgresql', id, '').trim()}" stores it there, and stops no server.`
        : 'The agent tries again.',
    };

  switch (condition) {
    case 'waiting':
      return {
        ...common,
        text: `${copy} is not promoted: ${details}`,
        details: adviseOnWait(id, node, facts),
        noWarning: 'incident',
        noAlert: 'incident',
      };
    case 'conflict':
      return {
        ...common,
        severity: 'failed',
        text: `${copy} is not repaired: ${details}`,
        details: adviseOnConflict(id, node, facts),
      };
    case 'hindered':
      return { ...common, text: `${copy}: ${details}`, details: 'The agent tries again.' };
    case 'repairing':
      return { ...common, ...PASSING, text: `${copy} is being repaired: ${details}` };
    default:
      return details === '' ? undefined : judgeRunningCopy(id, node, state);
  }
}

function judgeRunningCopy(id: string, node: string, state: string): Judgement {
  const { condition, details, isWalStalled, hasWaitingCommits } = readCopyState(state);
  const text = `${id} on ${node} is ${condition === 'standby' ? 'a' : 'the'} ${state}`;
  if (isWalStalled)
    return {
      severity: 'failed',
      cause: WAITING_COMMITS,
      text: `${id} on ${node} cannot commit: ${details}`,
      details: 'After a minute, the synchronous standby takes over if its own disk answers.',
      weakness: { id: `commits ${id}`, text: `${id} is down for writes: ${details}`, subjects: [id] },
    };

  // A standby that stays behind or away has no promotion score, which is a problem of its own.
  if (!hasWaitingCommits) return { severity: 'attention', cause: 'replication', text, ...PASSING };

  const weakness = { id: `commits ${id}`, text: `${id} is down for writes: ${COMMITS_WAIT}`, subjects: [id] };
  return { severity: 'failed', cause: WAITING_COMMITS, text, weakness };
}

const noteKeptFolder = (id: string, node: string, kept: string): Judgement => ({
  severity: 'note',
  text: `A repair of ${id} on ${node} has kept ${kept}`,
  details: 'Delete that folder if you miss no data.',
});

const judgeRefusedSettings = (id: string, node: string, reason: string): Judgement => ({
  severity: 'attention',
  cause: 'settings',
  text: `${id} on ${node} keeps its former settings: ${reason}`,
  details: `Correct the setting with "crm service set ${id} NAME=VALUE", or take it back with "crm configure undo".`,
});

/** All copies have the same settings, so this is one problem. */
function judgeUntriedSettings(id: string, copies: ReturnType<typeof listCopies>): Judgement | undefined {
  const names = new Set(copies.flatMap(({ untried }) => untried?.split(', ') ?? []));
  if (names.size === 0) return undefined;
  return {
    severity: 'attention',
    cause: 'untried-settings',
    text: `${id} has untried settings: ${[...names].join(', ')}`,
    details: `No server has started with them, so after a power cut perhaps none will. "crm service set ${id} NAME=VALUE" tries them on a standby.`,
  };
}

const judgeConnections = (id: string, node: string, limit: string): Judgement => ({
  severity: 'attention',
  cause: 'connections',
  text: `${id} on ${node} refuses new clients: its ${limit} connections have been in use for a minute`,
  details: 'The view pg_stat_activity shows the clients that hold them. End those, or raise max_connections.',
});

export const adviseOnFork = (id: string): string =>
  `"crm resource restart ${id}" or a switchover begins a newer timeline. Then take a new backup.`;

/** All copies share the archive, so its problem outlasts a switchover. */
const identifyArchive = (id: string, cause: string): Pick<Judgement, 'cause' | 'weakness'> => ({
  cause,
  weakness: { id: `database-copy ${cause} ${id}`, subjects: [id] },
});

/** Only the synchronous standby takes over. */
function noteSlots(
  id: string,
  node: string,
  slots: readonly HeldSlot[],
  standby: string | undefined,
): Judgement | undefined {
  const lost = slots.filter(
    ({ copies }) => copies === undefined || (standby !== undefined && !copies.includes(standby)),
  );
  if (lost.length === 0) return undefined;

  const isAwaited = lost.some(({ copies }) => copies !== undefined);
  const advice = isAwaited ? ` ${standby} gets its copy of a slot when the consumer reads from it.` : '';
  return {
    severity: 'note',
    text: `A failover of ${id} would leave logical slots behind on ${node}: ${lost.map(({ name }) => name).join(', ')}`,
    details: `Their consumers would miss changes, and need new slots.${advice}`,
  };
}

function judgeWal(id: string, node: string, value: string): Judgement {
  const { condition, details } = parseState(value);
  switch (condition) {
    case 'failing':
    case 'stalled':
      return {
        severity: 'attention',
        ...identifyArchive(id, 'archiver'),
        text: `${id} on ${node} does not archive its WAL: ${details}`,
        details: 'No backup has the newer commits, and the WAL fills the disk. See the log of PostgreSQL.',
      };
    case 'pending':
      return {
        severity: 'attention',
        ...identifyArchive(id, 'archive-hole'),
        text: `The WAL archive of ${id} has a hole (${node}): ${details}`,
        details: 'Until the agent has closed it, a restore of an earlier backup ends there.',
      };
    case 'lost':
      return {
        severity: 'attention',
        ...identifyArchive(id, 'archive-loss'),
        text: `The WAL archive of ${id} has a permanent hole (${node}): ${details}`,
        details: 'A restore of an earlier backup ends there.',
      };
    case 'forked':
      return {
        severity: 'attention',
        ...identifyArchive(id, 'archive-fork'),
        text: `A restore of ${id} can follow the wrong timeline (${node}): ${details}`,
        details: adviseOnFork(id),
      };
    default:
      return { severity: 'attention', cause: 'slots', text: `${id} on ${node}: ${details}` };
  }
}

/** While the archiver fails, each switchover leaves a hole, which the agent closes after the repair. That needs no second alert. */
function deferHoles(judgements: readonly Judgement[]): readonly Judgement[] {
  if (!judgements.some(({ cause }) => cause === 'archiver')) return judgements;
  return judgements.map(judgement =>
    judgement.cause === 'archive-hole' ? { ...judgement, noAlert: 'passing' } : judgement,
  );
}

function judgeRestore({ cib }: ClusterStatus, id: string): Judgement | undefined {
  const node = findRestoredNode(cib, id);
  if (node === undefined) return undefined;
  return {
    severity: 'attention',
    nodes: [node],
    cause: 'restore',
    noWarning: 'requested',
    noAlert: 'requested',
    text: `${id} is stopped for a restore of ${node}`,
    details: `"${formatFinish(id, node)}" finishes it, and "crm configure delete ${nameRestoreBan(id, node)}" cancels it.`,
  };
}

/** A primary without any synchronous standby has that problem instead. */
function judgeSites(
  status: ClusterStatus,
  { id, primitive, instances }: ReturnType<typeof listDatabases>[number],
  record: DatabaseRecord | undefined,
): Judgement | undefined {
  const attribute = findSiteAttribute(status, primitive);
  if (attribute === undefined || record?.standby === undefined) return undefined;

  const { primary, standby } = record;
  const isPromoted = instances.some(({ role }) => role === 'Promoted');
  if (!isPromoted || listNodesAtOtherSites(status, { attribute, node: primary }).includes(standby))
    return undefined;

  const unplaced = [primary, standby].find(node => findSite(status, attribute, node) === undefined);
  const details =
    unplaced === undefined
      ? `After the loss of ${primary} and ${standby}, no node would be promoted. A standby elsewhere is chosen if it may be promoted, and after a return only when it has streamed for five minutes.`
      : `The site of ${unplaced} is unknown: "crm node attribute ${unplaced} set ${attribute} SITE" names it.`;
  return {
    severity: 'attention',
    cause: ONE_SITE,
    text: `${id} has no synchronous standby at another site`,
    details,
  };
}

export const findDatabaseProblems = (status: ClusterStatus): readonly Finding[] =>
  listDatabases(status).flatMap(database => {
    const { id, server, instances } = database;
    const { archive, archiver, slots } = nameAttributes(server);
    const record = findRecord(status, server);
    const copies = listCopies(instances);
    const ofCopies = copies.flatMap(({ node, state, kept, refusal, limit }) =>
      [
        judgeState(id, node, state),
        limit === undefined ? undefined : judgeConnections(id, node, limit),
        refusal === undefined ? undefined : judgeRefusedSettings(id, node, refusal),
        kept === undefined ? undefined : noteKeptFolder(id, node, kept),
      ].map(judgement => judgement && { ...judgement, nodes: [node] }),
    );
    const ofWal = status.nodes
      .filter(({ online }) => online)
      .flatMap(({ name, attributes }) => {
        // A hole outlasts the stop of the copy that has reported it.
        const keys = copies.some(({ node }) => node === name) ? [archive, archiver, slots] : [archive];
        return keys
          .flatMap(key => attributes.get(key) ?? [])
          .flatMap(value => {
            const held = parseHeldSlots(value);
            const judgement =
              held.length > 0 ? noteSlots(id, name, held, record?.standby) : judgeWal(id, name, value);
            return judgement === undefined ? [] : { ...judgement, nodes: [name] };
          });
      });
    const ofDatabase = [
      judgeRestore(status, id),
      judgeUntriedSettings(id, copies),
      judgeSites(status, database, record),
    ];
    return [...ofDatabase, ...ofCopies, ...deferHoles(ofWal)].flatMap(judgement =>
      judgement === undefined
        ? []
        : { kind: 'database-copy' as const, subject: id, resources: [id], ...judgement },
    );
  });

const listDatabasesWith = (status: ClusterStatus, causes: readonly string[]): readonly string[] =>
  findDatabaseProblems(status).flatMap(({ cause = '', resources = [] }) =>
    causes.includes(cause) ? resources : [],
  );

/** The databases whose primary runs, but confirms no write. */
export const listStalledDatabases = (status: ClusterStatus): readonly string[] =>
  listDatabasesWith(status, [WAITING_COMMITS]);

/** A copy reports only the worst fault of the archive, so a hole can last behind these. */
export const listDamagedArchives = (status: ClusterStatus): readonly string[] =>
  listDatabasesWith(status, ['archive-fork', 'archive-loss']);

/** The promotion scores that the agent withdraws when its primary is lost: only a node in the record takes over. */
export const listWithdrawnScores = (status: ClusterStatus) =>
  listDatabases(status).flatMap(({ server }) => {
    const record = readRecord(sectionOf(status.cib, 'crm_config') ?? status.cib, server);
    if (record === undefined) return [];
    return status.nodes
      .filter(({ name, online }) => online && !listRecordedNodes(record).includes(name))
      .map(({ name }) => ({ node: name, name: nameAttributes(server).score }));
  });
