/** The options of the whole cluster. They have the names that both releases of Pacemaker accept. */
import type { AcceptedDifference, Scenario } from '../scenario.ts';

const service = (id: string, rest = ''): string =>
  `primitive ${id} ocf:twin:Service op monitor interval=1h ${rest}`;
const set = (name: string, value: string): string => `crm_attribute --name ${name} --update ${value}`;
const setHealth = (node: string, value: string): string =>
  `crm_attribute --node ${node} --lifetime reboot --name '#health-disk' --update ${value}`;

const FENCING = `primitive power stonith:fence_twin params pcmk_host_list="node1 node2 node3"
  location power-place power 100: node1
  property stonith-enabled=true`;

export const scenarios: readonly Scenario[] = [
  {
    name: 'option-cluster-name',
    nodes: 1,
    configuration: `primitive a ocf:twin:Service params 2: rule #cluster-name eq twin setting=here params 1: setting=there
      ${service('b')}
      location b-site b rule -inf: #site-name ne twin`,
    steps: `
      crm_attribute --name cluster-name --query
      + crm_attribute --name cluster-infrastructure --query
      + crm_attribute --name have-watchdog --query
      ${set('cluster-name', 'other')}
      @stop node1
      + @start node1`,
  },
  {
    name: 'option-maintenance-mode',
    configuration: `${service('a')}
      primitive b ocf:twin:Service op monitor interval=2s`,
    steps: `
      ${set('maintenance-mode', 'true')}
      @crash node2 b unnoticed
      + crm_resource -r a -p setting -v 2
      + @configure ${service('c')}
      + @wait 4
      ${set('maintenance-mode', 'false')}`,
  },
  {
    name: 'option-stop-all-resources',
    configuration: `${service('a')}
      ${service('b', 'meta is-managed=false')}
      ${service('c')}
      clone everywhere c`,
    steps: `
      ${set('stop-all-resources', 'true')}
      ${set('stop-all-resources', 'false')}`,
  },
  {
    name: 'option-symmetric-cluster',
    configuration: `${service('a')}
      ${service('b')}
      location a-place a 10: node2
      property symmetric-cluster=false`,
    steps: `
      @configure location b-place b 0: node1
      crm_standby --node node2 --update on
      ${set('symmetric-cluster', 'true')}`,
  },
  {
    name: 'option-start-failure-is-fatal',
    configuration: `${service('a', 'meta target-role=Stopped migration-threshold=2')}
      ${service('b', 'meta target-role=Stopped')}
      location places { a b } 100: node1`,
    steps: `
      @fail node1 b start 1
      + crm_resource -r b --meta -d target-role
      ${set('start-failure-is-fatal', 'false')}
      @fail node1 a start 1 always
      + crm_resource -r a --meta -d target-role`,
  },
  {
    name: 'option-enable-startup-probes',
    configuration: `property enable-startup-probes=false
      ${service('a')}`,
    steps: `
      @activate node2 a
      + ${set('enable-startup-probes', 'true')}`,
  },
  {
    name: 'option-removed-resources',
    nodes: 1,
    configuration: `${service('a')}
      primitive b ocf:twin:Service op monitor interval=2s
      property stop-orphan-resources=false stop-orphan-actions=false`,
    steps: `
      @delete a
      cibadmin --delete --xml-text '<op id="b-monitor-2s"/>'
      + @wait 5
      ${set('stop-orphan-actions', 'true')}
      ${set('stop-orphan-resources', 'true')}`,
  },
  {
    name: 'option-node-health',
    configuration: `${service('a')}
      ${service('b', 'meta allow-unhealthy-nodes=true')}
      location places { a b } 100: node1
      property node-health-strategy=migrate-on-red`,
    steps: `
      ${setHealth('node1', 'yellow')}
      ${setHealth('node1', 'red')}
      ${setHealth('node1', 'yellow')}
      ${set('node-health-strategy', 'only-green')}`,
  },
  {
    name: 'option-node-health-scores',
    configuration: `${service('a')}
      location a-place a 100: node1
      property node-health-strategy=progressive node-health-base=500 node-health-green=300 node-health-yellow=-50 node-health-red=-200`,
    steps: `
      ${setHealth('node1', 'yellow')}
      ${setHealth('node1', 'red')}
      ${setHealth('node1', 'green')}
      + ${setHealth('node2', 'yellow')}`,
  },
  {
    name: 'option-placement-strategy',
    configuration: `node 1: node1 utilization memory=4
      node 2: node2 utilization memory=2
      ${service('a', 'utilization memory=3 meta priority=2')}
      ${service('b', 'utilization memory=2 meta priority=1')}
      ${service('c', 'utilization memory=2')}
      property placement-strategy=utilization`,
    steps: `
      crm_resource -r c --meta -p priority -v 5
      crm_attribute --node node2 --utilization --name memory --update 8
      + ${set('placement-strategy', 'balanced')}
      ${set('placement-strategy', 'minimal')}`,
  },
  {
    name: 'option-action-limits',
    configuration: `property batch-limit=1 node-action-limit=1 migration-limit=1 load-threshold=10000%
      ${service('a', 'meta allow-migrate=true')}
      ${service('b', 'meta allow-migrate=true')}
      location places { a b } 100: node1
      order a-first Optional: a b symmetrical=false`,
    steps: `
      ${set('batch-limit', '0')}
      + ${set('node-action-limit', '4')}
      crm_standby --node node1 --update on`,
  },
  {
    name: 'option-cluster-recheck-interval',
    nodes: 1,
    configuration: `property cluster-recheck-interval=3s transition-delay=1s cluster-delay=30s
      primitive a ocf:twin:Service op monitor interval=2s meta failure-timeout=8s migration-threshold=1`,
    steps: `
      @crash node1 a
      + @until Stopped
      + @until Started`,
  },
  {
    name: 'option-scheduler-inputs',
    nodes: 1,
    configuration: `property pe-input-series-max=2 pe-warn-series-max=0 pe-error-series-max=0
      ${service('a')}`,
    steps: `
      @look rm -f /var/lib/pacemaker/pengine/*.bz2
      + crm_resource -r a -p setting -v 1
      crm_resource -r a -p setting -v 2
      crm_resource -r a -p setting -v 3
      @look ls /var/lib/pacemaker/pengine | grep -c 'bz2$'`,
  },
  {
    name: 'option-enable-acl',
    nodes: 1,
    configuration: `${service('a')}
      role reader read xpath:"/cib"
      acl_target nobody reader`,
    steps: `
      ${set('enable-acl', 'true')}
      @look cibadmin --user nobody --query --scope resources
      + @look cibadmin --user nobody --delete --xml-text '<primitive id="a"/>'`,
  },
  {
    name: 'option-shutdown-lock',
    configuration: `${service('a')}
      ${service('b')}
      location places { a b } 100: node2
      property shutdown-lock=true`,
    steps: `
      @stop node2
      @start node2
      @stop node2
      crm_resource --refresh -r a --node node2`,
  },
  {
    name: 'option-shutdown-lock-limit',
    configuration: `${service('a')}
      location a-place a 100: node2
      property shutdown-lock=true shutdown-lock-limit=15s`,
    steps: `
      @stop node2
      + @until Started node1`,
  },
  ...['stop', 'freeze', 'ignore', 'demote'].map(policy => ({
    name: `option-no-quorum-policy-${policy}`,
    nodes: 3,
    configuration: `${service('a')}
      ${service('b', 'meta target-role=Stopped')}
      ${service('c', 'op monitor interval=2h role=Promoted')}
      clone database c meta promotable=true
      location a-place a 100: node1
      property no-quorum-policy=${policy}`,
    steps: `
      @stop node3
      + @stop node2
      crm_resource -r b --meta -d target-role
      @start node2`,
  })),
  {
    name: 'option-fencing-action',
    configuration: `${FENCING}
      primitive a ocf:twin:Service op monitor interval=1h
      location a-place a 100: node2
      property stonith-action=off stonith-timeout=30s concurrent-fencing=false priority-fencing-delay=2s
      rsc_defaults priority=1`,
    steps: `
      @power-off node2
      + @until a.*Started node1`,
  },
  {
    name: 'option-fencing-max-attempts',
    configuration: `${FENCING}
      property stonith-max-attempts=1 stonith-timeout=10s
      ${service('a')}
      location a-place a 100: node2`,
    steps: `
      @fail any fence_twin reboot 1 always
      + @power-off node2
      + @until node2: UNCLEAN
      + @wait 8
      stonith_admin --confirm node2`,
  },
  ...['true', 'false'].map(value => ({
    name: `option-startup-fencing-${value}`,
    nodes: 3,
    isStopped: true as const,
    configuration: `${FENCING}
      location power-ban power -inf: node2
      property startup-fencing=${value} stonith-action=off dc-deadtime=2s
      ${service('a')}
      location a-place a 100: node1`,
    steps: `
      @start node1
      + @start node2
      + @until a.*Started`,
  })),
  {
    name: 'option-shutdown-escalation',
    configuration: `${service('a', 'op stop on-fail=block')}
      location a-place a 100: node2
      property shutdown-escalation=15s`,
    steps: `
      @fail node2 a stop 1 always
      + @stop node2`,
  },
  {
    name: 'option-fencing-reaction',
    nodes: 3,
    configuration: `primitive disk stonith:fence_twin params pcmk_host_list=node3 switches=no
      location disk-place disk 100: node1
      property stonith-enabled=true fence-reaction=stop`,
    steps: `
      stonith_admin --fence node3
      + @until OFFLINE: . node3
      + @wait 8`,
  },
  {
    name: 'option-node-pending-timeout',
    nodes: 3,
    isStopped: true,
    configuration: `${FENCING}
      property node-pending-timeout=10s startup-fencing=false stonith-action=off`,
    steps: `
      @start node1
      + @start node2
      node3: @shell systemctl start corosync
      + @wait 20`,
  },
];

export const accepted: readonly AcceptedDifference[] = [
  {
    row: '`cibadmin`: a refused change of a running cluster',
    step: /^option-enable-acl\/2$/,
    fact: /^command 1 errors$/,
    ours: /^Call failed: Permission denied\n$/,
  },
  {
    row: '`in_ccm` and `crmd` of a `node_state`',
    step: /^option-node-pending-timeout\/2$/,
    fact: /\[node3\] in_ccm$/,
    pacemaker: /^0$/,
    ours: /^false$/,
  },
  {
    row: 'a change of the configuration without quorum',
    fact: /^command \d+ errors$/,
    pacemaker: /^$/,
    ours: /^warning: This change is provisional/,
  },
  {
    row: 'a released shutdown lock',
    fact: /lrm_resource\[\w+\] shutdown-lock$/,
    pacemaker: /^0$/,
    ours: /^\(absent\)$/,
  },
  {
    row: '`pacemakerd` ends during a shutdown of its node',
    step: /^option-shutdown-escalation\/1$/,
    fact: /node_state\[node2\] expected$|node\[2 node2\] expected_up$/,
  },
];
