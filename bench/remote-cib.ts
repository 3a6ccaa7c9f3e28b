/**
 * Creates the CIB of a cluster with many remote nodes and running resources.
 * Startup probes are disabled, because the history has each resource on one node only.
 */

import { milliseconds } from '../src/core/base/time.ts';
import { operationDigests } from '../src/core/cib/operation-digests.ts';
import { type AttributeValues, element, type XmlElement } from '../src/core/xml/element.ts';
import { formatXml } from '../src/core/xml/format.ts';

export interface RemoteCluster {
  readonly hosts: number;
  readonly remotes: number;
  readonly resources: number;
}

const TRANSITION_UUID = 'f3a1c2d4-5e6f-4a7b-8c9d-0e1f2a3b4c5d';

interface PrimitiveSpec {
  readonly id: string;
  readonly type: 'Dummy' | 'remote';
  readonly parameters: Readonly<Record<string, string>>;
}

function createPrimitive({ id, type, parameters }: PrimitiveSpec): XmlElement {
  const pairs = Object.entries(parameters).map(([name, value]) =>
    element('nvpair', { id: `${id}-${name}`, name, value }),
  );
  return element('primitive', { id, class: 'ocf', provider: 'pacemaker', type }, [
    element('instance_attributes', { id: `${id}-params` }, pairs),
    element('operations', {}, [
      element('op', { id: `${id}-monitor`, name: 'monitor', interval: '10s', timeout: '20s' }),
    ]),
  ]);
}

function createHistory(
  { id, type, parameters }: PrimitiveSpec,
  node: string,
  firstCallId: number,
): XmlElement {
  const entry = (task: string, interval: number, callId: number): XmlElement => {
    const key = `${id}_${task}_${interval}`;
    const digests = operationDigests({ parameters, interval: milliseconds(interval), timeout: '20000' });
    const common: AttributeValues = {
      operation_key: key,
      operation: task,
      crm_feature_set: '3.16.1',
      'transition-key': `${callId}:1:0:${TRANSITION_UUID}`,
      'transition-magic': `0:0;${callId}:1:0:${TRANSITION_UUID}`,
    };
    return element('lrm_rsc_op', {
      id: interval === 0 ? `${id}_last_0` : key,
      ...common,
      on_node: node,
      'call-id': callId,
      'rc-code': 0,
      'op-status': 0,
      interval,
      'last-rc-change': 1_700_000_000 + callId,
      'op-digest': digests.all,
    });
  };
  return element('lrm_resource', { id, class: 'ocf', provider: 'pacemaker', type }, [
    entry('start', 0, firstCallId),
    entry('monitor', 10_000, firstCallId + 1),
  ]);
}

function createNodeState(node: AttributeValues, id: string, histories: readonly XmlElement[]): XmlElement {
  return element('node_state', node, [element('lrm', { id }, [element('lrm_resources', {}, histories)])]);
}

export function createRemoteCib({ hosts, remotes, resources }: RemoteCluster): string {
  const option = (name: string, value: string): XmlElement =>
    element('nvpair', { id: `opt-${name}`, name, value });
  const connections = Array.from({ length: remotes }, (_, index): PrimitiveSpec => {
    const id = `remote${index + 1}`;
    return {
      id,
      type: 'remote',
      parameters: { reconnect_interval: '60s', server: `10.0.${index >> 8}.${index & 255}` },
    };
  });
  const services = Array.from({ length: resources }, (_, index): PrimitiveSpec => {
    return { id: `rsc${index}`, type: 'Dummy', parameters: { state: `/run/rsc${index}.state` } };
  });
  const selectShare = <T>(items: readonly T[], places: number, place: number): readonly T[] =>
    items.filter((_, index) => index % places === place);
  const states = Array.from({ length: hosts }, (_, index) => {
    const uname = `node${index + 1}`;
    const up = { id: index + 1, uname, in_ccm: true, crmd: 'online', join: 'member', expected: 'member' };
    const assigned = selectShare(connections, hosts, index);
    return createNodeState(
      up,
      String(index + 1),
      assigned.map((planned, call) => createHistory(planned, uname, call * 2 + 1)),
    );
  });
  const remoteStates = connections.map(({ id }, index) => {
    const assigned = selectShare(services, remotes, index);
    const up = { remote_node: true, id, uname: id, in_ccm: true, node_fenced: 0 };
    return createNodeState(
      up,
      id,
      assigned.map((planned, call) => createHistory(planned, id, call * 2 + 1)),
    );
  });
  const properties = [option('stonith-enabled', 'false'), option('enable-startup-probes', 'false')];
  const nodes = Array.from({ length: hosts }, (_, index) =>
    element('node', { id: index + 1, uname: `node${index + 1}` }),
  );
  const cib = element(
    'cib',
    {
      crm_feature_set: '3.16.1',
      'validate-with': 'pacemaker-3.9',
      epoch: 1,
      num_updates: 0,
      admin_epoch: 0,
      'have-quorum': 1,
      'dc-uuid': 1,
    },
    [
      element('configuration', {}, [
        element('crm_config', {}, [element('cluster_property_set', { id: 'options' }, properties)]),
        element('nodes', {}, nodes),
        element('resources', {}, [...connections, ...services].map(createPrimitive)),
        element('constraints'),
        element('rsc_defaults', {}, [
          element('meta_attributes', { id: 'defaults' }, [
            element('nvpair', { id: 'defaults-stickiness', name: 'resource-stickiness', value: 1 }),
          ]),
        ]),
      ]),
      element('status', {}, [...states, ...remoteStates]),
    ],
  );
  return formatXml(cib, { pretty: true });
}
