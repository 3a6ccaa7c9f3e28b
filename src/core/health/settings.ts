/** The settings against which the manual warns. The health lists them, and a change that adds one has a risk. */

import { memoize } from '../base/memoize.ts';
import { sectionOf } from '../cib/sections.ts';
import { findServiceParts } from '../cib/service-parts.ts';
import { parseBoolean } from '../model/boolean.ts';
import { isGateAgent } from '../model/gate-agent.ts';
import { type Disagreement, listDisagreements } from '../model/options/renamed-options.ts';
import { parseRole } from '../model/role.ts';
import { MINUS_INFINITY, parseScore } from '../model/score.ts';
import { formatDataRisk } from '../report/explanation/edit-text.ts';
import { getActiveNodes, getTopResource, hasPart } from '../report/status/resource-properties.ts';
import { isConnectionTest, readConnectionTest } from '../scheduler/explain/connectivity.ts';
import { readWatchdogOption } from '../scheduler/fence-coverage.ts';
import type { ClusterStatus, ResourceStatus } from '../status/cluster-status.ts';
import { readParameters } from '../status/configuration/attribute-sets.ts';
import { hasOneQuorum } from '../status/voters.ts';
import { attribute, childrenNamed, idOf, type XmlElement } from '../xml/element.ts';
import { isAddress } from './addresses.ts';
import { needsNoMonitor } from './agent-designs.ts';
import { listUnsafeTimes } from './checked-times.ts';
import { hasCopyState } from './databases.ts';
import { indexResources, listPrimitiveIds } from './ties.ts';

export interface Flaw {
  /** The resource, constraint or option. */
  readonly object: string;
  /** The resource on which the flaw of a constraint can be accepted. */
  readonly resource?: string | undefined;
  /** A sentence without its full stop, which names the object. */
  readonly message: string;
}

/** The configured primitives, without fence devices, and without the parts that the cluster adds to a bundle or a guest. */
export const listServices = memoize((status: ClusterStatus): readonly (readonly [string, ResourceStatus])[] =>
  [...indexResources(status)].filter(
    ([, { kind, flags, parent, launcher }]) =>
      kind === 'primitive' &&
      !flags.fenceDevice &&
      parent?.kind !== 'bundle' &&
      !(flags.remoteConnection && launcher),
  ),
);

export const listConstraints = ({ cib }: ClusterStatus, name: string): readonly XmlElement[] =>
  childrenNamed(sectionOf(cib, 'constraints') ?? cib, name);

export const listMissingMonitors = memoize((status: ClusterStatus): readonly Flaw[] =>
  listServices(status).flatMap(([object, service]) => {
    if (needsNoMonitor(service)) return [];
    const monitors = service.operations.filter(({ name, interval }) => name === 'monitor' && interval > 0);
    // The scheduler starts neither of two monitors with the same interval.
    const distinct = monitors.filter(one =>
      monitors.every(other => other === one || other.interval !== one.interval),
    );
    const roles = distinct
      .filter(({ enabled }) => enabled)
      .map(({ xml }) => parseRole(attribute(xml, 'role') ?? 'Started'))
      .filter(role => role !== 'Stopped');
    const needed = getTopResource(service).flags.promotable ? ['Promoted', 'Unpromoted'] : ['Started'];
    const missing = needed.filter(
      name => !roles.some(role => (role === 'Promoted') === (name === 'Promoted')),
    );
    const scope = missing.length < needed.length ? ` for the role ${missing[0]}` : '';
    const cause = distinct.length < monitors.length ? ' that runs: two have the same interval' : '';
    return missing.length === 0 ? [] : { object, message: `${object} has no monitor${scope}${cause}` };
  }),
);

export const listUnsafeSettings = (status: ClusterStatus): readonly Flaw[] => [
  ...listUnsafeOptions(status),
  ...listUnsafeTimes(status),
  ...listIgnoredEntries(status),
  ...listIgnoredFailures(status),
  ...listEarlyStarts(status),
  ...listUnfitDatabases(status),
  ...listUnnumberedAddresses(status),
  ...listSkippedProbes(status),
  ...listWeakPreferences(status),
  ...listOrdersAfterGuests(status),
];

function listUnsafeOptions(status: ClusterStatus): readonly Flaw[] {
  const { fencingEnabled, startupFencing, noQuorumPolicy } = status.options;
  const hasDisks = [...indexResources(status).values()].some(({ agent }) =>
    /^(?:fence_|external\/)sbd$/.test(agent?.type ?? ''),
  );
  return Object.entries({
    'fencing-enabled': !fencingEnabled && formatDataRisk({ kind: 'fencing' }),
    'startup-fencing':
      fencingEnabled &&
      !startupFencing &&
      'without startup-fencing, the services of a node that does not answer can run twice',
    'no-quorum-policy':
      noQuorumPolicy === 'ignore' &&
      'with no-quorum-policy=ignore, both sides of a broken network can run the services',
    'fencing-watchdog-timeout':
      hasDisks &&
      readWatchdogOption(status) !== 0 &&
      'with fencing-watchdog-timeout, a node that still reaches the disks of sbd can count as fenced while it runs',
  }).flatMap(([object, message]) => (message ? { object, message } : []));
}

const describeDisagreement = ({ used, ignored }: Disagreement, command: string): string =>
  `${ignored.join('=')} has no effect, because ${used.join('=')} is the same option; "${command}" sets both`;

/** `crm_attribute` and pcs write only the name that they are given. */
const listIgnoredEntries = (status: ClusterStatus): readonly Flaw[] => [
  ...listDisagreements('cluster', status.options.values).map(entries => ({
    object: entries.ignored[0],
    message: describeDisagreement(entries, `crm configure property ${entries.used[0]}=VALUE`),
  })),
  ...status.resources
    .filter(({ flags }) => flags.promotable)
    .flatMap(({ id, meta }) =>
      listDisagreements('resource', meta).map(entries => ({
        object: id,
        message: describeDisagreement(entries, `crm resource meta ${id} set ${entries.used[0]} VALUE`),
      })),
    ),
];

const listIgnoredFailures = (status: ClusterStatus): readonly Flaw[] =>
  listServices(status).flatMap(([object, { agent, operations }]) =>
    // A gate has no data, and its failed stop must not fence a node.
    (agent !== undefined && isGateAgent(agent) ? [] : operations)
      .filter(
        ({ name, xml }) => (name === 'stop' || name === 'demote') && attribute(xml, 'on-fail') === 'ignore',
      )
      .map(({ name }) => ({
        object,
        message: `with on-fail=ignore, ${object} can run twice after a failed ${name}`,
      })),
  );

/** Whether it is the address of a program that runs on all nodes side by side, and that guides it by `check-attribute`. */
function isStatelessAddress(status: ClusterStatus, id: string, resource: ResourceStatus): boolean {
  if (!isAddress(resource)) return false;
  const main = indexResources(status).get(findServiceParts(status.cib, id)?.id ?? '');
  if (main?.kind !== 'clone' || main.flags.promotable || main.flags.unique) return false;
  return hasPart(main, ({ meta }) => meta.has('check-attribute'));
}

/** The instances of an anonymous clone run side by side anyway. */
const listEarlyStarts = (status: ClusterStatus): readonly Flaw[] =>
  listServices(status).flatMap(([object, service]) => {
    const { flags, meta } = service;
    const requires = meta.get('requires');
    // Two hosts can have that address for some seconds, and both serve its clients.
    if (requires === 'quorum' && hasOneQuorum(status) && isStatelessAddress(status, object, service))
      return [];

    const runsOnce = (flags.unique || getTopResource(service).flags.promotable) && !flags.remoteConnection;
    return status.options.fencingEnabled && runsOnce && (requires === 'quorum' || requires === 'nothing')
      ? {
          object,
          message: `with requires=${requires}, ${object} starts before its lost node is fenced, and can run twice`,
        }
      : [];
  });

/** A change of `notify` restarts no copy, so the agent's refusal would only show after the next fault. */
const listUnfitDatabases = (status: ClusterStatus): readonly Flaw[] =>
  listServices(status).flatMap(([object, service]) => {
    const { flags, clone } = getTopResource(service);
    const isFit = flags.promotable && service.flags.notify && clone?.promotedMax === 1 && !flags.unique;
    return hasCopyState(service) && !isFit
      ? {
          object,
          message: `${object} starts only in a clone with promotable=true, notify=true and one primary, and without globally-unique`,
        }
      : [];
  });

/** `IPaddr2` refuses each action with this combination, also a probe and a stop. */
const listUnnumberedAddresses = (status: ClusterStatus): readonly Flaw[] =>
  listServices(status).flatMap(([object, service]) => {
    const { kind, flags } = getTopResource(service);
    if (kind !== 'clone' || flags.unique || service.agent?.type !== 'IPaddr2') return [];
    return parseBoolean(readParameters(status, service, undefined).get('unique_clone_address') ?? '')
      ? {
          object,
          message: `with unique_clone_address and without globally-unique=true, ${object} fails its stops, which gets nodes fenced`,
        }
      : [];
  });

const listSkippedProbes = (status: ClusterStatus): readonly Flaw[] =>
  listConstraints(status, 'rsc_location').flatMap(location => {
    const object = idOf(location) ?? '';
    const isBan = [location, ...location.children].some(
      part => parseScore(attribute(part, 'score') ?? '') === MINUS_INFINITY,
    );
    return attribute(location, 'resource-discovery') === 'never' && !isBan
      ? {
          object,
          resource: attribute(location, 'rsc'),
          message: `with resource-discovery=never, ${object} hides a second copy on a node where its resource may run`,
        }
      : [];
  });

/** The attributes of `ping` and `ethmonitor`, with their values while all connections work. */
export const readConnectionValues = memoize(
  (status: ClusterStatus): ReadonlyMap<string, string> =>
    new Map(
      [...indexResources(status).values()]
        .filter(isConnectionTest)
        .map(test => readConnectionTest(test, readParameters(status, test, undefined)))
        .map(test => [test.attribute, test.fullValue]),
    ),
);

const listWeakPreferences = (status: ClusterStatus): readonly Flaw[] =>
  listConstraints(status, 'rsc_location').flatMap(location => {
    const [object = '', id = ''] = [idOf(location), attribute(location, 'rsc')];
    const [score] = location.children.flatMap(
      rule => readConnectionValues(status).get(attribute(rule, 'score-attribute') ?? '') ?? [],
    );
    if (score === undefined || indexResources(status).get(id)?.kind === 'clone') return [];
    const stickiness = listPrimitiveIds(status, id).reduce(
      (sum, member) => sum + (indexResources(status).get(member)?.stickiness ?? 0),
      0,
    );
    return Number(score) > stickiness
      ? []
      : {
          object,
          resource: id,
          message: `the stickiness of ${id} outweighs ${object}, so it stays on a node that has lost its connection`,
        };
  });

const listOrdersAfterGuests = (status: ClusterStatus): readonly Flaw[] =>
  listConstraints(status, 'rsc_order').flatMap(order => {
    const [group, clone] = ['first', 'then'].map(name =>
      status.resourceById.get(attribute(order, name) ?? ''),
    );
    const isMandatory = (attribute(order, 'kind') ?? 'Mandatory') === 'Mandatory';
    if (group?.kind !== 'group' || clone?.kind !== 'clone' || !isMandatory) return [];
    const object = idOf(order) ?? '';
    return getActiveNodes(group).some(({ kind }) => kind === 'guest')
      ? {
          object,
          resource: clone.id,
          message: `${clone.id} can continue while the guest of ${group.id} restarts, unless ${object} names the last member of that group`,
        }
      : [];
  });
