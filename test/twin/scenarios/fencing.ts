/** The causes for which the cluster fences or unfences a member. */
import type { AcceptedDifference, Scenario } from '../scenario.ts';
import { formatMetadata } from '../stand-ins.ts';

const POWER = `property stonith-enabled=true stonith-action=off
  primitive power stonith:fence_twin params label=power pcmk_host_list="node1 node2" pcmk_off_retries=1
  location power-home power 100: node1`;
const SERVICE = 'primitive a ocf:twin:Service op monitor interval=2s';
const ON_NODE2 = 'location a-home a 100: node2';

const createDiskAgent = (on: string): string =>
  formatMetadata(
    '1.0',
    ['action', 'plug', 'label', 'switches', 'setting'],
    [on, 'off', 'status', 'monitor', 'metadata'],
  );

export const scenarios: readonly Scenario[] = [
  {
    name: 'fencing-of-lost-node',
    configuration: `${POWER}
      property stonith-action=reboot priority-fencing-delay=1s
      ${SERVICE} meta priority=5
      ${ON_NODE2}
      alert all /usr/share/twin/alert select fencing to operator`,
    steps: `@power-off node2
      @start node2`,
  },
  {
    name: 'fencing-after-failed-stop',
    configuration: `${POWER}
      ${SERVICE}
      ${ON_NODE2}`,
    steps: `@fail node2 a stop 1
      + crm_resource --resource a --ban --node node2
      + @until OFFLINE`,
  },
  {
    name: 'fencing-by-terminate-attribute',
    configuration: `${POWER}
      ${SERVICE}
      ${ON_NODE2}`,
    steps: `crm_attribute --node node2 --lifetime reboot --name terminate --update true
      + @until OFFLINE
      @start node2`,
  },
  {
    name: 'fencing-by-level-of-attribute',
    configuration: `${POWER}
      primitive rack stonith:fence_twin params label=rack pcmk_host_list=node2
      location rack-home rack 100: node1
      node 2: node2 attributes rack=7
      fencing_topology attr:rack=7 rack power`,
    steps: `stonith_admin --fence node2
      + @until OFFLINE`,
  },
  {
    name: 'fencing-fails-until-confirmed',
    configuration: `${POWER}
      property stonith-max-attempts=2
      ${SERVICE}
      ${ON_NODE2}`,
    steps: `@fail any power off 1 always
      + @power-off node2
      stonith_admin --confirm node2`,
  },
  {
    name: 'fencing-at-startup',
    isStopped: true,
    quorum: 'wait_for_all: 0',
    configuration: `${POWER}
      ${SERVICE}`,
    steps: `@start node1
      + @until Started node1`,
  },
  {
    name: 'unfencing-by-meta-attribute',
    nodes: 1,
    configuration: `property stonith-enabled=true
      primitive disk stonith:fence_twin params label=disk switches=no pcmk_host_list=node1 setting=1 meta provides=unfencing
      ${SERVICE}`,
    steps: `crm_resource --resource disk --set-parameter setting --parameter-value 2`,
  },
  {
    name: 'unfencing-on-target',
    agents: { fence_disk: createDiskAgent('on on_target="1" automatic="1"') },
    configuration: `property stonith-enabled=true
      primitive disk stonith:fence_disk params label=disk switches=no pcmk_host_list="node1 node2" meta provides=unfencing
      location disk-home disk 100: node1
      ${SERVICE}
      ${ON_NODE2}`,
    steps: `@stop node2
      @start node2`,
  },
];

export const accepted: readonly AcceptedDifference[] = [
  { row: 'text of the fencing history', fact: /^text (?:Fencing History|Failed Fencing Actions)$/ },
  { row: '`fence_history` in XML', fact: /^xml fence_history status$/, ours: /^0$/ },
  {
    row: 'client and id of a fencing',
    fact: /^xml fence_history\/fence_event\S* \S+ client$/,
    pacemaker: /\.PID$/,
  },
  { row: 'client and id of a fencing', fact: / st_notify_fence \S+ CRM_alert_desc$/, pacemaker: /\.PID@/ },
  {
    row: 'a node that must unfence itself',
    step: /^unfencing-on-target\//,
    fact: /fence_event\[on \w+\] (?:client|origin)$/,
  },
  {
    row: '`join` of a lost node',
    fact: /node_state\[\w+\] join$/,
    step: /^fencing-fails-until-confirmed\//,
    ours: /^down$/,
  },
  { row: '`stonith_admin --confirm`', fact: /^command \d+ output$/, ours: /^Node: \w+ confirmed fenced\s*$/ },
];
