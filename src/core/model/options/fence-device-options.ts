import type { OptionDefinition } from './definition.ts';

const TARGET_OPTIONS = [
  {
    name: 'pcmk_host_argument',
    type: 'text',
    category: 'advanced',
    summary: 'Parameter of the fence agent for the name of the target',
    help: 'Default: plug if the agent has that parameter and lacks port, otherwise port; nodename for agents of Linux-HA. none: the target is not passed.',
  },
  {
    name: 'pcmk_host_map',
    type: 'text',
    summary: 'Device ports of the nodes, such as node1:1;node2:2,3',
    help: 'Entries are separated by semicolons or spaces; a node and its ports are separated by a colon or an equals sign.',
  },
  {
    name: 'pcmk_host_list',
    type: 'text',
    summary: 'Nodes that the device can fence',
    help: 'Used if pcmk_host_check is static-list. Names are separated by spaces, commas or semicolons.',
  },
  {
    name: 'pcmk_host_check',
    type: 'choice',
    values: ['dynamic-list', 'static-list', 'status', 'none'],
    summary: 'Method to determine which nodes the device can fence',
    help: 'dynamic-list: query the device for a list of its targets. static-list: use pcmk_host_list and pcmk_host_map. status: query the device for the status of the node. none: assume that the device can fence every node. Default: static-list if pcmk_host_list or pcmk_host_map is set, otherwise dynamic-list if the agent supports list, otherwise status if the agent supports it, otherwise none.',
  },
  {
    name: 'pcmk_delay_max',
    type: 'duration',
    default: '0s',
    summary: 'Maximum random delay before the actions off and reboot',
    help: 'It prevents two nodes from fencing each other at the same time. The delay is between pcmk_delay_base and this value, which also limits pcmk_delay_base. 0: exactly pcmk_delay_base.',
  },
  {
    name: 'pcmk_delay_base',
    type: 'text',
    default: '0s',
    summary:
      'Minimum delay before the actions off and reboot, for all targets or per target (node1:1s;node2:5)',
  },
  {
    name: 'pcmk_action_limit',
    type: 'integer',
    default: '1',
    summary: 'Maximum number of actions that the device runs at the same time',
    help: '-1: no limit.',
  },
] as const satisfies readonly OptionDefinition[];

const ACTIONS = ['reboot', 'off', 'on', 'list', 'monitor', 'status'] as const;

const optionsOfAction = (action: string): readonly OptionDefinition[] => [
  {
    name: `pcmk_${action}_action`,
    type: 'text',
    default: action,
    category: 'advanced',
    summary: `Action of the fence agent that is run instead of ${action}`,
  },
  {
    name: `pcmk_${action}_timeout`,
    type: 'timeout',
    default: '60s',
    category: 'advanced',
    summary: `Maximum duration of ${action} with this device`,
    help: `Only a value that is set counts. Otherwise the limit is ${
      ['reboot', 'off', 'on'].includes(action)
        ? 'the cluster option fencing-timeout'
        : 'that of the operation or request that needs the action'
    }.`,
  },
  {
    name: `pcmk_${action}_retries`,
    type: 'integer',
    default: '2',
    category: 'advanced',
    summary: `Maximum number of attempts for ${action} within its timeout`,
  },
];

/** Parameters that all fence devices support in addition to those of their agent. */
export const FENCE_DEVICE_OPTIONS: readonly OptionDefinition[] = [
  ...TARGET_OPTIONS,
  ...ACTIONS.flatMap(optionsOfAction),
  {
    name: 'stonith-timeout',
    type: 'timeout',
    default: '60s',
    category: 'advanced',
    summary: 'Timeout of the device in old versions of Pacemaker',
    help: 'Accepted for compatibility. This parameter has no effect: use pcmk_reboot_timeout and pcmk_off_timeout.',
  },
];
