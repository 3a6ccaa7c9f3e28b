/** The problems that only a replicated PostgreSQL has: its settings, its archive, its slots, its restore and its sites. */

import { parseState } from '../cib/copy-attributes.ts';
import { nameAttributes } from '../postgresql/attributes.ts';
import { type HeldSlot, parseHeldSlots } from '../postgresql/logical-slots.ts';
import { findRestoredNode, formatFinish, formatScript, nameRestoreBan } from '../postgresql/restore-ban.ts';
import { findRecord } from '../replication/record.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { findSite, findSiteAttribute, listNodesAtOtherSites } from './database-sites.ts';
import { type Copy, type Database, listCopies } from './databases.ts';
import type { Judgement, ProductChecks } from './product-checks.ts';

/** The cause of the problem of a database whose confirmed commits are at one site. */
export const ONE_SITE = 'one-site';

const judgeRefusedSettings = (id: string, node: string, reason: string): Judgement => ({
  severity: 'attention',
  cause: 'settings',
  text: `${id} on ${node} keeps its former settings: ${reason}`,
  details: `Correct the setting with "crm service set ${id} NAME=VALUE", or take it back with "crm configure undo".`,
});

/** All copies have the same settings, so this is one problem. */
function judgeUntriedSettings({ id, server, instances }: Database): Judgement | undefined {
  const { untriedSettings } = nameAttributes(server);
  const names = new Set(
    listCopies(instances).flatMap(({ attributes }) => attributes.get(untriedSettings)?.split(', ') ?? []),
  );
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
  { id, server, primitive, instances }: Database,
): Judgement | undefined {
  const record = findRecord(status, server);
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

function judgeCopy({ id, server }: Database, { node, attributes }: Copy): readonly (Judgement | undefined)[] {
  const { connections, refusedSettings } = nameAttributes(server);
  const limit = attributes.get(connections);
  const refusal = attributes.get(refusedSettings);
  return [
    limit === undefined ? undefined : judgeConnections(id, node, limit),
    refusal === undefined ? undefined : judgeRefusedSettings(id, node, refusal),
  ];
}

function judgeWalOfNodes(status: ClusterStatus, { id, server, instances }: Database): readonly Judgement[] {
  const { archive, archiver, slots } = nameAttributes(server);
  const record = findRecord(status, server);
  const copies = listCopies(instances);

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
  return deferHoles(ofWal);
}

export const POSTGRESQL_CHECKS: ProductChecks = {
  formatSetUp: (id, ...values) => formatScript('postgresql', id, values.join(' ')).trim(),
  formatTakeoverPlan: (id, node) => formatScript('postgresql-takeover', id, `primary=${node} --plan`),
  formatAdoption: formatFinish,
  nameKept: server => nameAttributes(server).kept,
  judgeDatabase: (status, database) => [
    judgeRestore(status, database.id),
    judgeUntriedSettings(database),
    judgeSites(status, database),
  ],
  judgeCopy,
  judgeNodes: judgeWalOfNodes,
};
