import type { OptionDefinition } from './definition.ts';

/** Options of operations: attributes of `op`, meta-attributes of `op`, or defaults in `op_defaults`. */
export const OPERATION_OPTIONS = [
  { name: 'name', type: 'text', summary: 'Name of the operation, such as start, stop or monitor' },
  {
    name: 'interval',
    type: 'duration',
    default: '0',
    summary: 'Time between two runs of a recurring operation',
    help: '0: the operation does not recur. Its definition then applies whenever the cluster runs the operation.',
  },
  {
    name: 'timeout',
    type: 'timeout',
    default: '20s',
    summary: 'Time after which a running operation has failed',
    help: 'A stop without a timeout gets 120s instead, unless its resource depends on a ticket.',
  },
  {
    name: 'on-fail',
    type: 'choice',
    values: ['ignore', 'block', 'stop', 'restart', 'demote', 'fence', 'standby', 'restart-container'],
    summary: 'Reaction to a failure of the operation',
    help: 'ignore: no reaction. block: run no more operations on the resource. stop: stop the resource and keep it stopped. restart: stop the resource and start it again, possibly on another node. demote: demote the resource without stopping it. fence: fence the node; like stop if fencing is disabled. standby: move all resources away from the node. restart-container: restart the container of the resource. Default for stop: fence if fencing is enabled, otherwise block. Default for demote: the value of the monitor for the role Promoted, if it has one other than demote or ignore. Default for a resource with a container, such as the connection to a guest node: restart-container. After a failed monitor or stop of a remote connection, the remote node is fenced. Default for other operations: restart.',
  },
  { name: 'enabled', type: 'boolean', default: 'true', summary: 'Whether this operation definition is used' },
  {
    name: 'start-delay',
    type: 'duration',
    default: '0',
    summary: 'Delay before the first run of the operation',
  },
  {
    name: 'interval-origin',
    type: 'text',
    summary: 'Date from which the intervals of a recurring operation are counted',
    help: 'For example, an operation with interval 24h runs at this time of the day. Cannot be combined with start-delay.',
  },
  {
    name: 'record-pending',
    type: 'boolean',
    default: 'true',
    category: 'deprecated',
    summary: 'Whether a running operation is recorded, so that the cluster status shows it as pending',
    help: 'Accepted for compatibility. Running operations are always recorded, because the recovery from the loss of a node needs them.',
  },
  {
    name: 'role',
    type: 'choice',
    values: ['Stopped', 'Started', 'Unpromoted', 'Promoted', 'Slave', 'Master'],
    summary: 'Role of the resource in which the operation runs',
    help: 'Only for recurring monitors: they run on nodes where the resource is expected to be in this role.',
  },
] as const satisfies readonly OptionDefinition[];
