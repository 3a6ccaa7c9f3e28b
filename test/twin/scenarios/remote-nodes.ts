/** The life of remote and guest nodes, and of the resources on them. node3 is the remote host or the guest. */
import type { AcceptedDifference, Scenario } from '../scenario.ts';

const MONITOR = 'op monitor interval=1h';
const FENCING = `
  primitive power stonith:fence_twin
  location power-home power 10: node1
  property stonith-enabled=true`;

const connection = (parameters = '', holder = 'node1') => `
  primitive node3 ocf:pacemaker:remote ${parameters} op monitor interval=2s timeout=15s op start timeout=10s
  location holder node3 10: ${holder}`;

const GUEST = `
  primitive vm ocf:twin:Service params machine=node3 meta remote-node=node3 op monitor interval=2s
  location vm-home vm 10: node2`;

/** The service a runs on node3 if it can, and otherwise on node1. It is added later, or it could start before node3. */
const createService = (rest = MONITOR) => `
  @configure primitive a ocf:twin:Service ${rest} meta target-role=Stopped
  + @configure location a-home a 100: node3
  + @configure location a-spare a 10: node1
  crm_resource --resource a --meta --delete-parameter target-role`;

/** The same steps for both kinds of node. */
const onBothKinds = (name: string, steps: string): readonly Scenario[] => [
  { name: `remote-${name}`, remotes: 1, configuration: connection(), steps },
  { name: `guest-${name}`, guests: 1, configuration: GUEST, steps },
];

const onRemote = (
  name: string,
  configuration: string,
  steps: string,
  rest: Partial<Scenario> = {},
): Scenario => ({
  name: `remote-${name}`,
  remotes: 1,
  configuration,
  steps: `${createService()}\n${steps}`,
  ...rest,
});

export const scenarios: readonly Scenario[] = [
  ...onBothKinds(
    'service-changes',
    `${createService(`params setting=1 live=1 ${MONITOR}`)}
      crm_resource --resource a --set-parameter live --parameter-value 2
      crm_resource --resource a --set-parameter setting --parameter-value 2
      @delete a`,
  ),
  ...onBothKinds(
    'service-fails',
    `${createService('op monitor interval=2s')}
      @crash node3 a
      crm_resource --cleanup --resource a
      crm_resource --refresh --resource a --node node3`,
  ),
  {
    name: 'remote-service-migrates',
    remotes: 1,
    configuration: connection(),
    steps: `${createService(`${MONITOR} meta allow-migrate=true`)}
      crm_resource --ban --resource a --node node3
      crm_resource --clear --resource a`,
  },
  {
    name: 'remote-promotable',
    remotes: 1,
    configuration: connection(),
    steps: `
      @configure primitive a ocf:twin:Service params scores=node1:5,node2:4,node3:9 ${MONITOR} meta target-role=Stopped
      + @configure clone c a meta promotable=true notify=true target-role=Unpromoted
      + @configure primitive a ocf:twin:Service params scores=node1:5,node2:4,node3:9 ${MONITOR}
      crm_resource --resource c --meta --delete-parameter target-role
      crm_attribute --node node3 --name standby --update on`,
  },
  onRemote(
    'connection-moves',
    connection(),
    `crm_resource --move --resource node3 --node node2
      crm_resource --resource a --set-parameter setting --parameter-value 2
      @stop node2`,
  ),
  onRemote(
    'connection-stops',
    connection(),
    `crm_resource --resource node3 --meta --set-parameter target-role --parameter-value Stopped
      crm_resource --resource node3 --meta --delete-parameter target-role
      crm_resource --resource node3 --set-parameter reconnect_interval --parameter-value 1h`,
  ),
  onRemote(
    'maintenance',
    connection(),
    `crm_attribute --node node3 --name maintenance --update true
      @crash node3 a unnoticed
      + crm_resource --refresh --resource a --node node3
      crm_attribute --node node3 --name maintenance --delete`,
  ),
  onRemote(
    'daemon-is-killed-in-maintenance',
    // Pacemaker's daemon can need many seconds before it listens.
    `${connection().replace('timeout=10s', 'timeout=100s')}${FENCING}`,
    `crm_attribute --node node3 --name maintenance --update true
      node3: @shell systemctl kill --signal=KILL pacemaker_remote; systemctl restart pacemaker_remote
      + @wait 5
      + @until node3.*Started`,
  ),
  onRemote(
    'tools',
    connection(),
    `node3: attrd_updater --name color --update red
      node3: attrd_updater --name color --query
      + node3: crm_attribute --name rack --update 4 --node node3
      + node3: crm_resource --locate --resource a
      crm_node --list
      + crm_node --partition
      + crmadmin --nodes`,
  ),
  onRemote(
    'loses-power',
    `${connection('params reconnect_interval=1h')}${FENCING}`,
    '@power-off node3\n+ @until reboot of node3',
  ),
  onRemote(
    'holder-is-lost',
    `${connection('', 'node2')}${FENCING}`,
    '@power-off node2\n+ @until reboot of node2',
  ),
  onRemote('other-port', connection(), 'cibsecret set a password open-sesame\n+ @until Started node3', {
    settings: 'PCMK_remote_port=3200',
    hasSsh: true,
  }),
  {
    name: 'guest-machine-stops',
    guests: 1,
    configuration: GUEST,
    steps: `${createService()}
      crm_resource --resource vm --meta --set-parameter target-role --parameter-value Stopped
      crm_resource --resource vm --meta --delete-parameter target-role`,
  },
  {
    name: 'guest-machine-fails',
    guests: 1,
    configuration: GUEST,
    steps: `${createService()}
      @fail node2 vm monitor 1`,
  },
];

const ABSENT = /^\(absent\)$/;

export const accepted: readonly AcceptedDifference[] = [
  {
    row: '`cibsecret`: output',
    step: /^remote-other-port\/3$/,
    fact: /^command 0 output$/,
    ours: /^INFO: syncing \S+ to node2 node3 \.\.\.\n$/,
  },
  {
    row: '`node_state` of a remote node',
    fact: /node_state\[node3\] (?:holder|expected_up|supports_options)$/,
    pacemaker: ABSENT,
  },
  { row: '`node_state` of a remote node', fact: /node_state\[node3\] crm-debug-origin$/, ours: ABSENT },
  { row: 'environment of agents', fact: /^call node3 .* (?:LC_ALL|HA_debug|PCMK_debug)$/, pacemaker: ABSENT },
  {
    row: 'the history after a move of the connection',
    step: /^remote-connection-moves\/[3-5]$/,
    fact: /node_state\[node3\].* on_node$/,
  },
  {
    row: 'a stop, or the first probe, after a change of the holder',
    step: /^remote-connection-moves\/4$/,
    fact: /^call node3 a stop=0 OCF_RESKEY_setting$/,
    ours: ABSENT,
  },
  {
    row: 'exit reasons of a connection',
    step: /^remote-loses-power\/3$/,
    fact: /./,
    ours: /Lost the connection to node3:3121|^The connection had already ended$/,
  },
  {
    row: 'an active resource at a new connection',
    step: /^remote-(?:holder-is-lost\/3|daemon-is-killed-in-maintenance\/4)$/,
    fact: /\[a_last_0 monitor\] transition-|\[a_last_failure_0 monitor\]$|\[probe 0\]#2$|^text Operations\/node3\/a$/,
  },
];
