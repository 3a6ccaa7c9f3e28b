import type { OptionDefinition } from './definition.ts';

/** Meta-attributes of primitives. */
export const PRIMITIVE_OPTIONS = [
  {
    name: 'priority',
    type: 'score',
    default: '0',
    summary: 'Priority of the resource if not all resources can be active',
    help: 'Resources with a lower priority are stopped first.',
  },
  {
    name: 'critical',
    type: 'boolean',
    default: 'true',
    summary: 'Whether the resource influences the location of the resources with which it is colocated',
    help: 'Default for the option influence of its colocation constraints, and for its membership in a group.',
  },
  {
    name: 'target-role',
    type: 'choice',
    values: ['Stopped', 'Started', 'Unpromoted', 'Promoted', 'Slave', 'Master'],
    default: 'Started',
    summary: 'Highest role in which the cluster keeps the resource',
    help: 'Stopped: the resource is stopped. Unpromoted: instances of a promotable clone are started, but not promoted. Slave and Master are deprecated names for Unpromoted and Promoted.',
  },
  {
    name: 'is-managed',
    type: 'boolean',
    default: 'true',
    summary: 'Whether the cluster starts, stops, promotes and demotes the resource',
    help: 'Recurring operations continue in any case; to pause them too, use maintenance.',
  },
  {
    name: 'maintenance',
    type: 'boolean',
    default: 'false',
    summary: 'Whether the resource is in maintenance mode',
    help: 'The cluster does not start, stop, promote, demote or monitor it.',
  },
  {
    name: 'resource-stickiness',
    type: 'score',
    summary: 'Score for keeping the resource on its current node',
    help: 'Default: 1 for instances of clones, 0 for other resources.',
  },
  {
    name: 'requires',
    type: 'choice',
    values: ['nothing', 'quorum', 'fencing', 'unfencing'],
    summary: 'Conditions for starting the resource',
    help: 'nothing: no condition. quorum: the partition has quorum. fencing: the partition has quorum, and all lost nodes are fenced. unfencing: like fencing, and the node is unfenced. Default: quorum for fence devices and remote connections. For other resources: unfencing if a fence device provides it, otherwise fencing; if fencing is disabled, quorum, or nothing with no-quorum-policy=ignore.',
  },
  {
    name: 'migration-threshold',
    type: 'score',
    default: 'INFINITY',
    summary: 'Number of failures on a node after which the resource is banned from it',
    help: '0: never.',
  },
  {
    name: 'failure-timeout',
    type: 'duration',
    default: '0',
    summary: 'Time after which failures expire, counted from the last failure',
    help: '0: never.',
  },
  {
    name: 'self-heal',
    type: 'boolean',
    default: 'false',
    summary: 'Whether the cluster tries again to start a resource that its failures keep down',
    help: 'As a default, it retries only resources that are known to hold no data, such as addresses and web servers. Any other resource needs it on itself, its group or its clone: an attempt can then start it during a repair by hand. The addresses of its group then follow the attempts. The pauses double from 10 s to 5 min. A service that keeps dying tries another node; as a default, only a systemd unit that ends within 2 s of each start. A node is fenced for one resource at most twice.',
  },
  {
    name: 'multiple-active',
    type: 'choice',
    values: ['block', 'stop_only', 'stop_start', 'stop_unexpected'],
    default: 'stop_start',
    summary: 'Reaction if the resource is active on more nodes than allowed',
    help: 'block: leave the resource as it is. stop_only: stop all instances and keep them stopped until the next event or recheck. stop_start: stop all instances, then start one. stop_unexpected: stop all instances except the one on the assigned node.',
  },
  {
    name: 'allow-migrate',
    type: 'boolean',
    summary: 'Whether the resource is moved by live migration',
    help: 'The agent must support it. Default: true for remote connections, false for other resources.',
  },
  {
    name: 'allow-unhealthy-nodes',
    type: 'boolean',
    default: 'false',
    summary: 'Whether the resource can run on nodes with a negative health score',
  },
  {
    name: 'early-monitor',
    type: 'boolean',
    default: 'false',
    summary: 'Whether a hint of a failure runs the recurring monitor at once',
    help: 'Hints: a proven crash that leaves no process, the removal of an address or mount that a parameter names, and crm_resource --hint. A stop job, SIGTERM or an unknown end waits for the interval.',
  },
  {
    name: 'monitor-retries',
    type: 'nonnegative-integer',
    default: '0',
    summary:
      'Number of times a monitor is repeated after a timeout or a generic error, before it counts as failed',
    help: 'At most 10. Other failures, such as not running, count at once.',
  },
  {
    name: 'stop-escalation',
    type: 'choice',
    values: ['none', 'kill'],
    default: 'none',
    summary: 'Reaction to a failed stop, before it counts as failed',
    help: 'kill: the processes of the service are killed, and the stop runs once more. A process that survives fails the stop.',
  },
  {
    name: 'verify-stop',
    type: 'boolean',
    default: 'false',
    summary: 'Whether a stop counts only when no process, address or mount of the service is left',
    help: 'The stop is repeated for the service itself. Processes that are left then get SIGTERM, and near the end of the timeout SIGKILL. Only what is left at the timeout fails the stop. Not for an agent whose helper must stay: crm ra test checks that.',
  },
  {
    name: 'check-url',
    type: 'text',
    summary: 'URL that shows whether the running service serves',
    help: 'http://, https:// or tcp://. The node of the service requests it from itself at the interval of the monitor, and waits 10 s. Three errors or silences in a row are reported as "not serving", and cause no action. Only for a primitive: it is not inherited.',
  },
  {
    name: 'check-restart',
    type: 'duration',
    default: '0',
    summary: 'Time without an answer from check-url after which the monitor fails',
    help: '0: never. It counts only when the service has answered since its start. An error, such as the status 503, is an answer. Only for a primitive: it is not inherited.',
  },
  {
    name: 'same-files',
    type: 'text',
    summary: 'Files and folders that the service needs on each of its nodes',
    help: 'Absolute paths, separated by spaces, such as /etc/shop. The check of a node compares them with those of the active node.',
  },
  {
    name: 'container-attribute-target',
    type: 'choice',
    values: ['container', 'host'],
    summary: 'Node whose attributes a bundled resource reads and writes',
    help: 'host: the node on which the container runs. container: the bundle node.',
  },
] as const satisfies readonly OptionDefinition[];

/** Meta-attributes that turn a resource into a guest node. */
export const GUEST_OPTIONS = [
  {
    name: 'remote-node',
    type: 'text',
    summary: 'Name of the guest node that the resource provides',
    help: 'The name must differ from the names of all other nodes and the ids of all resources.',
  },
  {
    name: 'remote-addr',
    type: 'text',
    summary: 'Host name or IP address of the guest node',
    help: 'Default: the name of the guest node.',
  },
  {
    name: 'remote-port',
    type: 'port',
    default: '3121',
    summary: 'TCP port of the executor on the guest node',
  },
  {
    name: 'remote-connect-timeout',
    type: 'timeout',
    default: '60s',
    summary: 'Maximum time to connect to the guest node',
  },
  {
    name: 'remote-allow-migrate',
    type: 'boolean',
    default: 'true',
    summary: 'Whether the connection to the guest node is moved by live migration',
  },
] as const satisfies readonly OptionDefinition[];

/** Meta-attributes of clones. */
export const CLONE_OPTIONS = [
  {
    name: 'clone-max',
    type: 'nonnegative-integer',
    summary: 'Maximum number of active instances in the cluster',
    help: 'Default: the number of nodes. 0: no instance is started.',
  },
  {
    name: 'clone-node-max',
    type: 'nonnegative-integer',
    default: '1',
    summary: 'Maximum number of active instances on a node',
    help: 'More than 1 is possible only for globally unique clones.',
  },
  {
    name: 'clone-min',
    type: 'nonnegative-integer',
    default: '0',
    summary: 'Number of instances that must be active before dependent resources can start',
    help: '0: the ordering waits for all instances that are to be started.',
  },
  {
    name: 'globally-unique',
    type: 'boolean',
    summary: 'Whether each instance has a distinct function',
    help: 'Default: true if clone-node-max is greater than 1, otherwise false.',
  },
  {
    name: 'ordered',
    type: 'boolean',
    default: 'false',
    summary: 'Whether instances start one after another',
    help: 'For the members of a group, the default is true.',
  },
  {
    name: 'interleave',
    type: 'boolean',
    default: 'false',
    summary: 'Whether orderings between clones apply per node',
    help: 'If true, an instance waits only for the instance of the other clone on the same node. If false, it waits for all instances.',
  },
  {
    name: 'notify',
    type: 'boolean',
    default: 'false',
    summary:
      'Whether instances are notified before and after the start, stop, promotion and demotion of other instances',
    help: 'The agent must support the action notify.',
  },
  {
    name: 'promotable',
    type: 'boolean',
    default: 'false',
    summary: 'Whether instances can be promoted',
  },
  {
    name: 'promoted-max',
    aliases: ['master-max'],
    type: 'nonnegative-integer',
    default: '1',
    summary: 'Maximum number of promoted instances in the cluster',
  },
  {
    name: 'promoted-node-max',
    aliases: ['master-node-max'],
    type: 'nonnegative-integer',
    default: '1',
    summary: 'Maximum number of promoted instances on a node',
  },
] as const satisfies readonly OptionDefinition[];
