/** The tests that each host runs for a change. */

import { isStoppedOnPurpose } from '../../core/health/expectations.ts';
import { listHostNodes } from '../../core/health/node-checks.ts';
import { indexResources } from '../../core/health/ties.ts';
import {
  MAX_CANDIDATES,
  TESTED_PARAMETERS,
  type TestedService,
  type Tests,
  type Validation,
} from '../../core/messages/inspection.ts';
import { classifyAgent } from '../../core/model/known-agents.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus, NodeStatus } from '../../core/status/cluster-status.ts';
import { readParameters } from '../../core/status/configuration/attribute-sets.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { readChangedStatus, readPresentStatus } from '../base/statuses.ts';
import { type ChangedPrimitive, hasOtherCall } from './changed-primitives.ts';
import { type HostService, listDiskFolders, listHostServices } from './host-services.ts';
import { formatAgent } from './metadata-checks.ts';
import { type AgentStop, listStopTests } from './short-stops.ts';

export interface NodeTests {
  readonly node: string;
  readonly isRemote: boolean;
  readonly tests: Tests;
}

export const NO_TESTS: Tests = {
  units: [],
  advisers: [],
  services: [],
  addresses: [],
  folders: [],
  validations: [],
};

/** Each one starts a process, and a parameter of a group or a template can change many resources. */
const MAX_VALIDATIONS = 10;
/** Each new resource can have a typing error of its own. */
const MAX_NEW_VALIDATIONS = 50;

const toPairs = (entries: Iterable<readonly [string, string]>) =>
  [...entries].map(([name, value]) => ({ name, value }));

/** The agent with the values that `crm_resource --validate` gives it. */
function describeCall(status: ClusterStatus, id: string): Validation['call'] | undefined {
  const resource = indexResources(status).get(id);
  if (resource?.agent === undefined) return undefined;

  // An agent such as Route rejects a clone without these values.
  const clone = (resource.parent?.parent ?? resource.parent)?.clone;
  const ofClone = clone ? { 'clone-max': String(clone.max), 'clone-node-max': String(clone.nodeMax) } : {};
  const meta = new Map([...Object.entries(ofClone), ...resource.meta]);
  const parameters = toPairs([
    ...readParameters(status, resource, undefined),
    ...[...meta].map(([name, value]) => [`CRM_meta_${name}`, value] as const),
  ]);
  return { agent: resource.agent, parameters };
}

/** Only the verdict of the node on which a resource runs, or would start, is certain. */
function listValidations(
  { before, after }: Record<'before' | 'after', ClusterStatus>,
  primitives: readonly ChangedPrimitive[],
): readonly { readonly node: string | undefined; readonly validation: Validation }[] {
  const selected = [
    ...primitives.filter(({ activeNode }) => activeNode !== undefined).slice(0, MAX_VALIDATIONS),
    ...primitives.filter(({ firstStart }) => firstStart !== undefined).slice(0, MAX_NEW_VALIDATIONS),
  ];
  return selected.flatMap(({ primitive: { id }, activeNode, firstStart }) => {
    const [call, formerCall] = [describeCall(after, id), describeCall(before, id)];
    if (call === undefined) return [];

    const { needsRoot = false, evidence = '' } = firstStart ?? {};
    const validation = { id, call, ...(formerCall && { formerCall }), needsRoot, evidence };
    return { node: activeNode ?? firstStart?.node, validation };
  });
}

function describeService(service: HostService, hasNewAgent: boolean): TestedService {
  const { id, agent, group, isActiveHere, storage, mayRunHere, runsEverywhere, migrationTargets } = service;
  return {
    ...{ id, agent, isActiveHere, storage, mayRunHere, runsEverywhere, hasNewAgent },
    ...(group !== undefined && { group }),
    ...(isStoppedOnPurpose(service.resource) && { isOff: true }),
    parameters: toPairs(service.parameters).filter(({ name }) => TESTED_PARAMETERS.includes(name)),
    requiredAgents: service.listRequiredAgents(),
    migrationTargets,
  };
}

const isAddress = ({ agent }: HostService): boolean => classifyAgent(agent) === 'address';

function describeServices(
  status: ClusterStatus,
  node: NodeStatus,
  changes: readonly ChangedPrimitive[],
): Pick<Tests, 'services' | 'addresses' | 'folders'> {
  const hasNewAgent = new Map(
    changes.map(({ primitive, old }) => [
      primitive.id,
      formatAgent(primitive.agent) !== (old && formatAgent(old.agent)),
    ]),
  );
  const { changed = [], others = [] } = Object.groupBy(listHostServices(status, node), ({ id }) =>
    hasNewAgent.has(id) ? 'changed' : 'others',
  );
  const addresses = changed.some(isAddress) ? others.filter(isAddress).slice(0, MAX_CANDIDATES) : [];
  return {
    services: changed.map(service => describeService(service, hasNewAgent.get(service.id) === true)),
    addresses: addresses.map(service => describeService(service, false)),
    folders: listDiskFolders(status, node),
  };
}

/** The online hosts, without any test. */
export const listTestingNodes = (status: ClusterStatus): readonly NodeTests[] =>
  listHostNodes(status)
    .filter(({ online }) => online)
    .map(({ name, kind }) => ({ node: name, isRemote: kind !== 'cluster', tests: NO_TESTS }));

export function listHostTests(
  input: ScheduleInput,
  changed: XmlElement,
  {
    primitives,
    stops,
  }: { readonly primitives: readonly ChangedPrimitive[]; readonly stops: readonly AgentStop[] },
): readonly NodeTests[] {
  const changes = primitives.filter(hasOtherCall);
  if (changes.length + stops.length === 0) return [];

  const [before, after] = [readPresentStatus(input), readChangedStatus(input, changed)];
  const validations = listValidations({ before, after }, changes);
  const hosts = listHostNodes(after).filter(({ online }) => online);
  const stopTests = listStopTests(stops);
  return after.nodes
    .map(node => ({
      node: node.name,
      isRemote: node.kind !== 'cluster',
      tests: {
        ...NO_TESTS,
        ...(hosts.includes(node) && { ...stopTests, ...describeServices(after, node, changes) }),
        validations: validations.flatMap(entry => (entry.node === node.name ? entry.validation : [])),
      },
    }))
    .filter(({ tests }) =>
      [tests.units, tests.advisers, tests.services, tests.validations].some(({ length }) => length > 0),
    );
}
