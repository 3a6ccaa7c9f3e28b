/** The meta attributes of primitives and clones. */
import type { AcceptedDifference, Scenario } from '../scenario.ts';

const service = (id: string, meta = ''): string =>
  `primitive ${id} ocf:twin:Service op monitor interval=1h ${meta && `meta ${meta}`}`;
const watched = (id: string, meta: string): string =>
  `primitive ${id} ocf:twin:Service op monitor interval=2s meta ${meta}`;
const promotable = (id: string): string => `${service(id)} op monitor interval=2h role=Promoted`;
const set = (id: string, name: string, value: string): string =>
  `crm_resource -r ${id} --meta -p ${name} -v ${value}`;

export const scenarios: readonly Scenario[] = [
  {
    name: 'meta-resource-stickiness',
    configuration: `${service('a', 'resource-stickiness=50')}
      ${service('b')}
      ${service('c')}
      location places { a b c } 10: node1
      rsc_defaults resource-stickiness=200`,
    steps: `
      @configure location better { a b c } 100: node2
      ${set('b', 'resource-stickiness', '0')}
      crm_attribute --type rsc_defaults --name resource-stickiness --delete`,
  },
  {
    name: 'meta-critical',
    configuration: `${service('base')}
      ${watched('minor', 'critical=false migration-threshold=1')}
      colocation together inf: minor base
      rsc_defaults resource-stickiness=10`,
    steps: `
      @crash node1 minor
      ${set('minor', 'critical', 'true')}`,
  },
  {
    name: 'meta-migration-threshold',
    configuration: `${watched('a', 'migration-threshold=2')}
      location a-place a 100: node1`,
    steps: `
      @crash node1 a
      @crash node1 a
      ${set('a', 'migration-threshold', '3')}
      crm_failcount --query -r a --node node1`,
  },
  {
    name: 'meta-failure-timeout',
    configuration: `${watched('a', 'migration-threshold=1')}
      location a-place a 100: node1`,
    steps: `
      @crash node1 a
      ${set('a', 'failure-timeout', '10s')}
      + @until Started node1`,
  },
  {
    name: 'meta-multiple-active',
    configuration: `${['stop_start', 'stop_only', 'block', 'stop_unexpected'].map(value => service(value, `multiple-active=${value}`)).join('\n')}
      location places { stop_start stop_only block stop_unexpected } 100: node1`,
    steps: `
      @activate node2 stop_start
      + crm_resource --refresh -r stop_start --node node2
      @activate node2 block
      + crm_resource --refresh -r block --node node2
      @activate node2 stop_unexpected
      + crm_resource --refresh -r stop_unexpected --node node2
      @activate node2 stop_only
      + crm_resource --refresh -r stop_only --node node2`,
  },
  {
    name: 'meta-is-managed-and-maintenance',
    nodes: 1,
    configuration: `${watched('a', 'is-managed=true')}
      ${watched('b', 'maintenance=false')}`,
    steps: `
      ${set('a', 'is-managed', 'false')}
      + ${set('b', 'maintenance', 'true')}
      @crash node1 b unnoticed
      + @crash node1 a
      + @wait 4
      ${set('a', 'is-managed', 'true')}
      ${set('b', 'maintenance', 'false')}`,
  },
  {
    name: 'meta-requires',
    nodes: 3,
    configuration: `${service('a', 'requires=nothing')}
      ${service('b', 'requires=quorum')}
      ${service('c', 'requires=nothing target-role=Stopped')}
      location places { a b c } 100: node1`,
    steps: `
      @stop node3
      + @stop node2
      ${set('c', 'target-role', 'Started')}`,
  },
  {
    name: 'meta-allow-migrate',
    configuration: `${service('a', 'allow-migrate=true')}
      ${service('b')}
      location places { a b } 100: node1`,
    steps: `
      crm_resource -r a --move --node node2
      crm_resource -r a -p live -v 2
      ${set('a', 'allow-migrate', 'false')}
      + crm_resource -r a --clear`,
  },
  {
    name: 'meta-own-attributes',
    nodes: 1,
    configuration: `${service('a', 'owner-team=web container-attribute-target=host')}
      ${service('b')}
      group both a b meta colour=blue
      rsc_defaults site=north`,
    steps: `
      ${set('a', 'owner-team', 'database')}
      ${set('both', 'target-role', 'Stopped')}`,
  },
  {
    name: 'meta-clone-max',
    configuration: `${service('a')}
      clone copies a meta clone-max=1`,
    steps: `
      ${set('copies', 'clone-max', '3')}
      ${set('copies', 'clone-max', '0')}`,
  },
  {
    name: 'meta-globally-unique',
    configuration: `${service('a')}
      clone copies a meta globally-unique=true clone-max=3 clone-node-max=2`,
    steps: `
      crm_standby --node node2 --update on
      ${set('copies', 'clone-node-max', '3')}
      ${set('copies', 'clone-max', '2')}`,
  },
  {
    name: 'meta-clone-min',
    configuration: `${service('a')}
      ${service('b')}
      clone copies a meta clone-min=2 ordered=true
      location b-place b 100: node1
      order copies-first Mandatory: copies b`,
    steps: `
      crm_standby --node node2 --update on
      ${set('copies', 'clone-min', '1')}`,
  },
  {
    name: 'meta-interleave',
    configuration: `${service('a')}
      ${service('b')}
      clone lower a
      clone upper b meta interleave=false
      order lower-first Mandatory: lower upper`,
    steps: `
      crm_resource -r lower --ban --node node2
      crm_resource -r lower --clear
      ${set('upper', 'interleave', 'true')}
      crm_resource -r lower --ban --node node2`,
  },
  {
    name: 'meta-notify',
    configuration: `${service('a')}
      clone copies a meta notify=true`,
    steps: `
      crm_standby --node node2 --update on
      ${set('copies', 'notify', 'false')}
      crm_standby --node node2 --update off`,
  },
  {
    name: 'meta-promoted-max',
    configuration: `${promotable('a')}
      clone copies a meta promotable=true promoted-max=1 promoted-node-max=1`,
    steps: `
      ${set('copies', 'promoted-max', '2')}
      ${set('copies', 'promoted-max', '0')}
      ${set('copies', 'promoted-max', '1')}
      ${set('copies', 'target-role', 'Unpromoted')}`,
  },
  {
    name: 'meta-remote-node',
    guests: 1,
    configuration: `primitive machine ocf:twin:Service params machine=node3 op monitor interval=1h meta remote-node=node3 remote-addr=10.77.0.3 remote-port=3121 remote-connect-timeout=90s remote-allow-migrate=false
      primitive a ocf:twin:Old params fake=1 op monitor interval=1h
      location a-place a 100: node3
      location machine-place machine 100: node1
      order machine-first Mandatory: machine a`,
    agents: { Old: 'ocf:heartbeat:Dummy' },
    steps: `
      @until a.*Started node3
      crm_resource -r a -p fake -v 2
      ${set('machine', 'target-role', 'Stopped')}`,
  },
];

export const accepted: readonly AcceptedDifference[] = [
  {
    row: 'environment of agents',
    step: /^meta-remote-node\//,
    fact: /^call node3 .* OCF_OUTPUT_FORMAT$/,
    pacemaker: /^\(absent\)$/,
  },
];
