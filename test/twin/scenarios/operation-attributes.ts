/** The attributes of operations. */
import type { AcceptedDifference, Scenario } from '../scenario.ts';

const service = (id: string, operations: string): string => `primitive ${id} ocf:twin:Service ${operations}`;
const change = (id: string, attributes: string): string =>
  `cibadmin --modify --xml-text '<op id="${id}" ${attributes}/>'`;

export const scenarios: readonly Scenario[] = [
  {
    name: 'operation-interval-and-enabled',
    nodes: 1,
    configuration: service('a', 'op monitor interval=2s op monitor interval=1h OCF_CHECK_LEVEL=10'),
    steps: `
      ${change('a-monitor-2s', 'enabled="false"')}
      @wait 4
      ${change('a-monitor-2s', 'enabled="true" interval="PT1S"')}
      @wait 4`,
  },
  {
    name: 'operation-timeout',
    nodes: 1,
    configuration: `${service('a', 'op start timeout=3s op monitor interval=1h meta target-role=Stopped')}
      ${service('b', 'op monitor interval=1h')}
      op_defaults timeout=40s`,
    steps: `
      @fail node1 a start hang
      + crm_resource -r a --meta -d target-role
      + @until Timed Out
      crm_attribute --type op_defaults --name timeout --update 2min
      ${change('b-monitor-1h', 'timeout="15"')}`,
  },
  {
    name: 'operation-start-delay',
    nodes: 1,
    configuration: `${service('a', 'op monitor interval=1h start-delay=2s')}
      ${service('b', 'op monitor interval=1h start-delay=10min')}
      ${service('c', 'op start start-delay=2s')}
      order b-first Mandatory: b c`,
    steps: `
      crm_resource -r a -p setting -v 2
      crm_resource -r b --meta -p target-role -v Stopped`,
  },
  {
    name: 'operation-record-pending',
    nodes: 1,
    configuration: `${service('a', 'op start record-pending=true meta target-role=Stopped')}
      ${service('b', 'op start record-pending=false op stop record-pending=false')}`,
    steps: `
      @fail node1 a start sleep=6
      + crm_resource -r a --meta -d target-role
      + @until Starting
      crm_resource -r b -p setting -v 2`,
  },
  {
    name: 'operation-role',
    configuration: `${service('a', 'op monitor interval=1h op monitor interval=2s role=Stopped')}
      location a-place a 100: node1`,
    steps: `
      @activate node2 a
      + @until fail-count
      crm_resource -r a --meta -p target-role -v Stopped`,
  },
  {
    name: 'operation-on-fail',
    configuration: `${['ignore', 'block', 'stop', 'restart'].map(value => service(value, `op monitor interval=2s on-fail=${value}`)).join('\n')}
      location places { ignore block stop restart } 100: node1`,
    steps: `
      @crash node1 restart
      @crash node1 stop
      @crash node1 block
      @crash node1 ignore
      crm_resource --cleanup -r stop`,
  },
  {
    name: 'operation-on-fail-standby',
    configuration: `${service('a', 'op monitor interval=2s on-fail=standby')}
      ${service('b', 'op monitor interval=1h')}
      location places { a b } 100: node2`,
    steps: `
      @crash node2 a
      crm_resource --cleanup -r a`,
  },
  {
    name: 'operation-on-fail-demote',
    configuration: `${service('a', 'op monitor interval=1h op monitor interval=2s role=Promoted on-fail=demote')}
      clone database a meta promotable=true`,
    steps: '@fail node1 a monitor 9',
  },
  {
    name: 'operation-on-fail-fence',
    configuration: `primitive power stonith:fence_twin params pcmk_host_list="node1 node2"
      ${service('a', 'op monitor interval=2s on-fail=fence')}
      location power-place power 100: node1
      location a-place a 100: node2
      property stonith-enabled=true stonith-action=off`,
    steps: `
      @crash node2 a
      + @until a.*Started node1`,
  },
];

export const accepted: readonly AcceptedDifference[] = [
  // Pacemaker starts the monitor of the promoted role again only in its next transition.
  {
    row: 'end of a transition',
    step: /^operation-on-fail-demote\/1$/,
    fact: /^calls node1 a checks$|^text Operations\/node1\/a$|\[a_monitor_2000 monitor\]$|\[monitor 2000ms 8\]$/,
  },
  {
    row: 'record of a cancelled monitor',
    step: /^operation-start-delay\/2$/,
    fact: /resource\[b\] pending$|\[monitor 3600000ms 193\]$|^text Full List of Resources$/,
    pacemaker: /Monitoring|^present$/,
  },
];
