/** The life of a node and of the cluster. */
import { LAST_CHANGE } from '../accepted.ts';
import type { AcceptedDifference, Scenario } from '../scenario.ts';

/** One service for each node, and a clone. */
const SERVICES = `primitive a ocf:twin:Service op monitor interval=1h
  primitive b ocf:twin:Service op monitor interval=1h
  primitive c ocf:twin:Service op monitor interval=1h
  clone copies c
  location a-place a 100: node1
  location b-place b 100: node2`;

const setAttribute = (node: string, name: string, value: string, lifetime = 'forever'): string =>
  `crm_attribute --node ${node} --name ${name} --update ${value} --lifetime ${lifetime}`;

export const scenarios: readonly Scenario[] = [
  {
    name: 'node-first-start',
    nodes: 3,
    isStopped: true,
    configuration: SERVICES,
    steps: `
      @start node1
      @start node2
      @start node3
      crm_node --list
      + crm_node --quorum
      + crmadmin --nodes`,
  },
  {
    name: 'node-first-start-of-two',
    isStopped: true,
    configuration: SERVICES,
    steps: `
      @start node1
      @start node2`,
  },
  {
    name: 'node-joins-with-active-services',
    configuration: SERVICES,
    steps: `
      @stop node2
      @activate node2 a
      + @activate node2 c
      + @start node2`,
  },
  {
    name: 'node-standby',
    configuration: SERVICES,
    steps: `
      crm_standby --node node2 --update on
      @stop node2
      + @start node2
      crm_standby --node node1 --update on
      crm_standby --node node2 --delete`,
  },
  {
    name: 'node-standby-until-reboot',
    configuration: SERVICES,
    steps: `
      ${setAttribute('node2', 'standby', 'on', 'reboot')}
      @stop node2
      @start node2`,
  },
  {
    name: 'node-maintenance',
    configuration: SERVICES,
    steps: `
      ${setAttribute('node2', 'maintenance', 'true')}
      crm_resource -r b -p setting -v 2
      @crash node2 c unnoticed
      + ${setAttribute('node2', 'maintenance', 'false')}`,
  },
  {
    name: 'node-restarts-in-maintenance-mode',
    configuration: SERVICES,
    steps: `
      crm_attribute --name maintenance-mode --update true
      + crm_attribute --type op_defaults --name timeout --update 30s
      @stop node2
      @start node2
      crm_attribute --name maintenance-mode --delete`,
  },
  {
    name: 'node-shutdown-and-return',
    configuration: SERVICES,
    steps: `
      ${setAttribute('node2', 'kept', 'yes')}
      + ${setAttribute('node2', 'lost', 'yes', 'reboot')}
      @stop node2
      @start node2`,
  },
  {
    name: 'node-shutdown-of-dc',
    configuration: SERVICES,
    steps: `
      @stop node1
      crm_resource -r a -p live -v 2
      @start node1`,
  },
  {
    name: 'node-shutdown-clears-failures',
    configuration: `primitive a ocf:twin:Service op monitor interval=2s meta migration-threshold=1
      location a-place a 100: node2`,
    steps: `
      @crash node2 a
      @stop node2
      @start node2`,
  },
  {
    name: 'node-shutdown-migrates-and-demotes',
    configuration: `primitive a ocf:twin:Service op monitor interval=1h meta allow-migrate=true
      primitive b ocf:twin:Service params scores="node1:5,node2:9" op monitor interval=1h op monitor interval=2h role=Promoted
      clone database b meta promotable=true
      location a-place a 100: node2`,
    steps: `
      @stop node2
      @start node2`,
  },
  {
    name: 'node-shutdown-with-notifications',
    configuration: `primitive a ocf:twin:Service op monitor interval=1h meta allow-migrate=true
      primitive b ocf:twin:Service params scores="node1:5,node2:9" op monitor interval=1h op monitor interval=2h role=Promoted
      clone database b meta promotable=true notify=true
      location a-place a 100: node2`,
    steps: `
      @stop node2
      @start node2`,
  },
  {
    name: 'node-cluster-restart',
    configuration: SERVICES,
    steps: `
      @stop node2
      crm_resource -r b -p setting -v 2
      @stop node1
      @start node2
      @start node1`,
  },
  {
    name: 'node-lost-without-fencing',
    configuration: SERVICES,
    steps: `
      @power-off node2
      @start node2`,
  },
  {
    name: 'node-removal',
    nodes: 3,
    configuration: `${SERVICES}
      node 3: node3 attributes rack=7`,
    steps: `
      @stop node3
      @shell sed -i '/node {/{N;/node3/{N;N;N;d}}' /etc/corosync/corosync.conf
      + node2: @shell sed -i '/node {/{N;/node3/{N;N;N;d}}' /etc/corosync/corosync.conf
      + @shell corosync-cfgtool -R >/dev/null
      + crm_node --force --remove node3
      crm_node --list`,
  },
  {
    name: 'node-removed-and-returns',
    configuration: `${SERVICES}
      node 2: node2 attributes rack=7`,
    steps: `
      @stop node2
      crm_node --force --remove node2
      @start node2`,
  },
];

export const accepted: readonly AcceptedDifference[] = [
  { row: 'author of the last change', fact: LAST_CHANGE, ours: /\bcrm_standby\b/ },
  {
    row: 'author of the last change',
    step: /^node-remov/,
    fact: LAST_CHANGE,
    ours: /\b(?:crmd|hacluster)\b/,
  },
  { row: '`join` of a lost node', fact: /node_state\[\w+\] join$/, pacemaker: /^member$/, ours: /^down$/ },
];
