/** The variables in /etc/default/pacemaker, and how the executor treats an agent. */
import type { AcceptedDifference, Scenario } from '../scenario.ts';

const SERVICE = 'primitive a ocf:twin:Service op monitor interval=1h';

export const scenarios: readonly Scenario[] = [
  {
    name: 'setting-start-state',
    settings: `node1: PCMK_node_start_state=online
      node2: PCMK_node_start_state=standby`,
    configuration: `${SERVICE}
      location a-home a 100: node2`,
    steps: `crm_attribute --node node2 --name standby --update off
      @stop node2
      @start node2`,
  },
  {
    name: 'setting-log',
    nodes: 1,
    settings: `PCMK_logfile=/var/log/pacemaker/other.log
      PCMK_logfile_mode=0640
      PCMK_logfacility=local3
      PCMK_logpriority=warning
      PCMK_debug=pacemaker-execd`,
    configuration: SERVICE,
    steps: `@look stat -c '%U:%G %a' /var/log/pacemaker/other.log`,
  },
  {
    name: 'setting-without-log',
    nodes: 1,
    settings: `PCMK_logfile=none
      PCMK_logfacility=none
      PCMK_debug=yes`,
    configuration: SERVICE,
    steps: '@look ls /var/log/pacemaker/pacemaker.log',
  },
  {
    name: 'setting-limits-and-own-variables',
    nodes: 1,
    settings: `PCMK_node_action_limit=0
      PCMK_panic_action=sync-reboot
      PCMK_fail_fast=no
      PCMK_ipc_type=shared-mem
      PCMK_stderr=no
      PCMK_blackbox=no
      PCMK_trace_functions=none
      PCMK_dh_max_bits=2048
      PCMK_tls_priorities=NORMAL
      PCMK_schema_directory=/usr/share/pacemaker
      OCF_TRACE_RA=0
      LC_ALL=C.UTF-8
      SITE=north`,
    configuration: SERVICE,
    steps: '@delete a',
  },
  {
    name: 'agent-with-undefined-status',
    nodes: 1,
    configuration: 'primitive a ocf:twin:Service op monitor interval=2s',
    steps: `@fail node1 a monitor 42
      @fail node1 a monitor 190 always`,
  },
  {
    name: 'monitor-with-long-delay',
    nodes: 1,
    configuration: 'primitive a ocf:twin:Service op monitor interval=2s start-delay=1h',
    steps: `attrd_updater --name other --update 1
      crm_resource --resource a --meta --set-parameter target-role --parameter-value Stopped`,
  },
];

export const accepted: readonly AcceptedDifference[] = [
  {
    row: 'log settings of agents',
    step: /^setting-(?:without-)?log\//,
    fact: / (?:HA_(?:debug|logfacility|logfile|LOGFACILITY|DEBUGLOG)|PCMK_debug)$/,
  },
  {
    row: 'record of a degraded resource (exit status 190 or 191)',
    step: /^agent-with-undefined-status\/2$/,
    fact: /lrm_rsc_op\[a_(?:last_failure_0|monitor_2000) monitor\]|operation_history\[monitor |^xml failures\/|^text (?:Operations|Failed Resource Actions)/,
  },
  {
    row: 'record of a cancelled monitor',
    step: /^monitor-with-long-delay\/2$/,
    fact: /^xml resources\/resource\[a\] pending$|operation_history\[monitor 2000ms 193\]$|^text Full List of Resources$/,
    pacemaker: /Monitoring|present/,
  },
];
