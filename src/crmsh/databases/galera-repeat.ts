/**
 * The decisions of `crm script run galera` on an existing Galera: it gives all servers their accounts, allowlist and settings, and prepares
 * the hosts that are new or were installed again. No server of the cluster is stopped, and only data outside of the Galera are moved.
 */
import { formatList } from '../../core/base/text.ts';
import { setAttributeValue } from '../../core/crm-language/edit/attribute-values.ts';
import { listEntries, replaceEntries } from '../../core/crm-language/objects.ts';
import { formatGaleraCommand, listGaleraNodes } from '../../core/model/galera.ts';
import { idOf, type XmlElement } from '../../core/xml/element.ts';
import type { GaleraStep } from '../../databases/galera/steps.ts';
import {
  type DatabaseDecision,
  type DatabaseFacts,
  type DatabasePast,
  listStepNodes,
  runOnce,
} from '../../planning/procedures/databases/facts.ts';
import { refuseSilences } from '../../planning/procedures/databases/prepare-servers.ts';
import { done, stop } from '../../planning/procedures/decision.ts';
import { listSettingObstacles, type MariaDb } from './galera-choice.ts';
import { describeMissingRoom } from './mariadb-hosts.ts';
import type { Request } from './request.ts';
import { describeDependents } from './request-checks.ts';

type Facts = DatabaseFacts<MariaDb>;

interface Roles {
  /** The hosts that the resource does not list yet. */
  readonly newcomers: readonly MariaDb[];
  /** The hosts with data outside of this Galera. The first copy would delete those. */
  readonly strangers: readonly MariaDb[];
  /** The others. They keep their data. */
  readonly members: readonly MariaDb[];
}

const listInstanceNodes = ({ status, id }: Request): readonly string[] =>
  (status.resourceById.get(id)?.children ?? []).flatMap(({ activeOn }) => activeOn.map(({ name }) => name));

function assignRoles({ request, servers }: Facts): Roles {
  const listed = listGaleraNodes(request.parameters?.wsrep_cluster_address ?? '');
  const newcomers = servers.filter(({ name }) => !listed.includes(name));
  const old = servers.filter(server => !newcomers.includes(server));

  const active = old.filter(({ name }) => listInstanceNodes(request).includes(name));
  const serving = active.filter(({ isRunning }) => isRunning);
  const uuids = (serving.length > 0 ? serving : old).flatMap(({ state }) => state?.uuid ?? []);

  // While no server runs, each old host can have the newest data, even one that a crash has left without a position.
  const isTrusted = (server: MariaDb): boolean =>
    active.includes(server) || (serving.length === 0 && old.includes(server));
  const isStranger = (server: MariaDb): boolean =>
    (server.hasData || server.unfinishedFolder !== undefined) &&
    !isTrusted(server) &&
    !uuids.includes(server.state?.uuid ?? '');
  return {
    newcomers,
    strangers: servers.filter(isStranger),
    members: servers.filter(server => !isStranger(server)),
  };
}

/** The set-up changes a server through its socket, or starts it for a moment. Neither works while the agent starts that server. */
function listLoginObstacles(request: Request, { name, isRunning, memberCount }: MariaDb): readonly string[] {
  const { id } = request;
  const remedy = `"crm resource stop ${id}" lets this command work without a login`;
  if (isRunning && memberCount === undefined)
    return [
      `${name}: root cannot log in to MariaDB; wait if it is starting, or put the login into /root/.my.cnf there. ${remedy}`,
    ];
  if (!isRunning && listInstanceNodes(request).includes(name))
    return [
      `${name}: ${id} has not started MariaDB yet; wait for that, or run "crm node standby ${name}" first`,
    ];
  return [];
}

/** The allowlist would lock an arbitrator out at its next connection, and would not end the connection of a stranger. */
function listGuestObstacles({ request, servers }: Facts): readonly string[] {
  const running = servers.filter(({ isRunning }) => isRunning);
  const crowded = running.find(({ memberCount = 0 }) => memberCount > running.length);
  if (crowded === undefined || servers.every(({ options }) => options.wsrep_allowlist)) return [];
  return [
    `${request.id} has ${crowded.memberCount} members, but only ${running.length} on its nodes; stop the others, or name their addresses in wsrep_allowlist on all nodes`,
  ];
}

function listStrangerObstacles({ request }: Facts, { strangers, members }: Roles, address: string) {
  // The tables of a mere installation are moved aside without a question.
  const owners = strangers.filter(({ hasOwnTables }) => hasOwnTables);
  const command = `${formatGaleraCommand(request.id, address)} replace=${owners.map(({ name }) => name).join()}`;
  const source = members.find(({ hasDatabase }) => hasDatabase);
  return strangers.flatMap(server => {
    if (owners.includes(server) && !request.replaced.includes(server.name))
      return `${server.name} has databases of its own in ${server.dataFolder}, which the first copy would delete; "${command}" moves them aside`;
    return source === undefined ? [] : describeMissingRoom(server, source);
  });
}

/** `address` is the wanted value of `wsrep_cluster_address`. */
export function listRepeatObstacles(facts: Facts, address: string): readonly string[] {
  const silence = refuseSilences(facts);
  if (silence !== undefined) return silence.parts ?? [silence.message];

  const roles = assignRoles(facts);
  const { newcomers, members } = roles;
  const folder = members[0]?.dataFolder;
  return [
    ...facts.servers.flatMap(server => listSettingObstacles(server, address)),
    ...listStrangerObstacles(facts, roles, address),
    ...members.flatMap(server =>
      newcomers.includes(server) ? [] : listLoginObstacles(facts.request, server),
    ),
    ...listGuestObstacles(facts),
    ...newcomers.flatMap(({ name, starters }) =>
      starters.flatMap(describeDependents).map(text => `${name}: ${text}`),
    ),
    ...newcomers.flatMap(({ name, dataFolder }) =>
      folder === undefined || dataFolder === folder ? [] : `${name}: MariaDB needs the datadir ${folder}`,
    ),
  ];
}

/** No instance is active on these hosts, so the stop ends no server of the cluster. */
const listStopped = ({ newcomers, strangers }: Roles): readonly MariaDb[] => [
  ...new Set([...newcomers, ...strangers]),
];

export function describeRepeat(facts: Facts): readonly string[] {
  const roles = assignRoles(facts);
  const stops = listStopped(roles).flatMap(({ name, isRunning, starters }) => [
    ...(isRunning ? [`${name}: stop MariaDB`] : []),
    ...starters.filter(({ isEnabled }) => isEnabled).map(unit => `${name}: disable ${unit.name}`),
  ]);
  const moves = roles.strangers.map(
    ({ name, dataFolder, keptFolder }) => `${name}: move the data from ${dataFolder} to ${keptFolder}`,
  );
  const added = formatList(roles.newcomers.map(({ name }) => name));
  const restart = `${facts.request.id} gets ${added}. That restarts all its servers, because a parameter of the agent changes.`;
  const renewal = `${formatList(facts.servers.map(({ name }) => name))}: renew the allowlist, the account of the agent and the settings for a copy`;
  return [...stops, ...moves, renewal, ...(added === '' ? [] : [restart])];
}

export function decideRepeat(
  address: string,
  facts: Facts,
  past: DatabasePast<GaleraStep>,
): DatabaseDecision<GaleraStep> {
  const obstacles = listRepeatObstacles(facts, address);
  if (obstacles.length > 0) return stop(...obstacles);

  // Each server can become the donor of another one. So no agent gets its login before all servers have the account.
  const roles = assignRoles(facts);
  const replaced = listStepNodes(past, 'replace');
  const keeping = roles.members.filter(({ name }) => !replaced.includes(name));
  const next =
    runOnce<GaleraStep>(past, 'stop', listStopped(roles)) ??
    runOnce<GaleraStep>(past, 'admit', keeping) ??
    runOnce<GaleraStep>(past, 'replace', roles.strangers) ??
    runOnce<GaleraStep>(past, 'configure', keeping);
  if (next !== undefined) return next;

  const [refilled] = roles.strangers;
  return refilled ? stop(`${refilled.name} has data again, after the old ones were moved aside`) : done();
}

/** Gives the resource the longer list, an instance for each node, and no ban of the recipe on them. */
export function addNodes(cib: XmlElement, { id, server }: Request, address: string): XmlElement {
  const nodes = listGaleraNodes(address);
  const list = {
    kind: 'primitive',
    object: server,
    set: 'instance_attributes',
    name: 'wsrep_cluster_address',
  } as const;
  let changed = setAttributeValue(cib, list, address);
  for (const name of ['clone-max', 'promoted-max'])
    changed = setAttributeValue(
      changed,
      { kind: 'clone', object: id, set: 'meta_attributes', name },
      String(nodes.length),
    );

  const bans = nodes.map(name => `${id}-not-on-${name}`);
  return replaceEntries(
    changed,
    listEntries(changed).filter(({ element }) => !bans.includes(idOf(element) ?? '')),
  );
}
