/** The part of the initial CIB that defines remote nodes, a guest node and a bundle with a resource. */
import { createAttributeSet } from '../../../core/status/configuration/connection-element.ts';
import { element, type XmlElement } from '../../../core/xml/element.ts';
import { GUEST, GUEST_BUNDLE, type RemoteSettings, residentOf } from './settings.ts';

type Pairs = Readonly<Record<string, string | undefined>>;

const SERVICE = { class: 'ocf', provider: 'sim', type: 'Service' };

interface PrimitiveParts {
  readonly agent?: Pairs;
  readonly parameters?: Pairs;
  readonly meta?: Pairs;
  readonly monitors?: readonly Pairs[];
}

const createPrimitive = (
  id: string,
  { agent = SERVICE, parameters = {}, meta = {}, monitors = [{ interval: '10s' }] }: PrimitiveParts,
): XmlElement =>
  element('primitive', { id, ...agent }, [
    createAttributeSet('instance_attributes', `${id}-params`, Object.entries(parameters)),
    createAttributeSet(
      'meta_attributes',
      `${id}-meta`,
      Object.entries({ 'resource-stickiness': '1', ...meta }),
    ),
    element(
      'operations',
      {},
      monitors.map((monitor, i) =>
        element('op', { id: `${id}-monitor-${i}`, name: 'monitor', timeout: '20s', ...monitor }),
      ),
    ),
  ]);

export function createRemoteResources(settings: RemoteSettings | undefined): readonly XmlElement[] {
  if (settings === undefined) return [];
  const { remoteNodes, reconnectInterval, hasGuest, isGuestMigratable, replicas } = settings;
  const connections = remoteNodes.map(name =>
    createPrimitive(name, {
      agent: { class: 'ocf', provider: 'pacemaker', type: 'remote' },
      parameters: { reconnect_interval: reconnectInterval === 0 ? undefined : `${reconnectInterval}s` },
    }),
  );
  const device = createPrimitive('fencing-remote', {
    agent: { class: 'stonith', type: 'fence_sim' },
    parameters: { pcmk_host_list: remoteNodes.join(' '), pcmk_host_check: 'static-list' },
    monitors: [],
  });
  const meta = { 'remote-node': GUEST.node, 'allow-migrate': String(isGuestMigratable) };
  return [
    device,
    ...connections,
    ...(hasGuest ? [createPrimitive(GUEST.launcher, { meta })] : []),
    ...(replicas > 0 ? [createBundle(replicas)] : []),
    ...listNamedNodes(settings).map(name => createPrimitive(residentOf(name), {})),
  ];
}

const createBundle = (replicas: number): XmlElement =>
  element('bundle', { id: GUEST_BUNDLE.id }, [
    createAttributeSet('meta_attributes', `${GUEST_BUNDLE.id}-meta`, [['resource-stickiness', '1']]),
    element('podman', { image: 'service', replicas, 'promoted-max': 1 }),
    element('network', { 'ip-range-start': '198.51.100.1' }),
    createPrimitive(GUEST_BUNDLE.resource, {
      monitors: [
        { interval: '10s', role: 'Promoted' },
        { interval: '11s', role: 'Unpromoted' },
      ],
    }),
  ]);

/** The nodes on which all resources may run. Those of a bundle run only its own. */
export const listNamedNodes = (settings: RemoteSettings | undefined): readonly string[] => [
  ...(settings?.remoteNodes ?? []),
  ...(settings?.hasGuest ? [GUEST.node] : []),
];

export const createRemoteConstraints = (settings: RemoteSettings | undefined): readonly XmlElement[] =>
  listNamedNodes(settings).map(node =>
    element('rsc_location', { id: `home-${node}`, rsc: residentOf(node), node, score: 'INFINITY' }),
  );

export interface HostSpec {
  readonly name: string;
  readonly address: string;
  /** The service in which a guest node runs. */
  readonly launcher?: string;
}

export function listHosts(settings: RemoteSettings | undefined): readonly HostSpec[] {
  const replicas = [...Array(settings?.replicas ?? 0).keys()].map(i => ({
    name: `${GUEST_BUNDLE.id}-${i}`,
    address: `198.51.100.${i + 1}`,
    launcher: `${GUEST_BUNDLE.id}-podman-${i}`,
  }));
  const named = listNamedNodes(settings).map(name => ({
    name,
    address: name,
    ...(name === GUEST.node ? { launcher: GUEST.launcher } : {}),
  }));
  return [...named, ...replicas];
}
