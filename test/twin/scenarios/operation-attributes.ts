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
      + @until Timed [Oo]ut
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
    name: 'operation-interval-origin',
    nodes: 1,
    // The next run of each monitor is nearly always hours or days away. A service has only one monitor, since in
    // Pacemaker a second one can wait behind the delayed one, and time out.
    configuration: `${service('a', 'op monitor interval=480h interval-origin=2020-07-01')}
      ${service('b', 'op monitor interval=P20D interval-origin=2020-07-01')}`,
    steps: '@wait 2',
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
  {
    name: 'operation-defaults-by-rule',
    nodes: 1,
    configuration: `${service('a', 'op monitor interval=1h')}
      primitive b ocf:twin:Plain op monitor interval=1h`,
    steps: `
      cibadmin --modify --allow-create --scope configuration --xml-text '<configuration><op_defaults><meta_attributes id="slow"><rule id="slow-rule" score="INFINITY"><rsc_expression id="slow-agent" type="Plain"/><op_expression id="slow-name" name="monitor"/></rule><nvpair id="slow-timeout" name="timeout" value="90s"/></meta_attributes></op_defaults></configuration>'`,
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
  {
    row: 'an `interval` with days in ISO 8601',
    step: /^operation-interval-origin\//,
    fact: /\[b\]\/outdated \w+\[(?:b_monitor_|monitor )(?:1641600000|1728000000)(?: monitor|ms 193)\]$/,
  },
  {
    row: 'an `interval` with days in ISO 8601',
    step: /^operation-interval-origin\//,
    fact: /^text Operations\/node1\/b$/,
    pacemaker: /interval="1641600000ms"/,
    ours: /interval="1728000000ms"/,
  },
];
