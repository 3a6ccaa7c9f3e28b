/** The differences from Pacemaker that most scenarios show. A file in `scenarios/` exports those of its topic. */
import { ACCEPTED_FROM_2_1 } from './accepted-from-2.1.ts';
import type { AcceptedDifference } from './scenario.ts';

const ABSENT = /^\(absent\)$/;
const EXIT_REASON = / exit-?reason$|^text Failed Resource Actions$/;
export const LAST_CHANGE =
  /^cib cib update-(?:client|user|origin)$|^xml summary\/last_change \w+$|^text Cluster Summary\/Last change$/;

export const ACCEPTED: readonly AcceptedDifference[] = [
  ...ACCEPTED_FROM_2_1,
  {
    row: 'environment of agents',
    fact: /^call .* (?:HA_RSCTMP|HA_SBIN_DIR|PWD)$/,
    pacemaker: ABSENT,
  },
  { row: 'environment of agents', fact: /^call .* PATH$/, ours: /^\/usr\/lib\/pacemaker-ts\/bin:/ },
  { row: 'environment of agents', fact: /^call .* HA_LOGFILE$/, pacemaker: ABSENT },
  {
    row: 'environment of agents',
    fact: /^call .* HA_LOGFILE$/,
    ours: /^\/run\/resource-agents\/agents\.log$/,
  },
  // An agent with a secret logs through the executor.
  { row: 'log settings of agents', fact: /^call .* HA_LOGFACILITY$/, ours: /^$/ },
  {
    row: 'log settings of agents',
    fact: /^call .* HA_(?:LOGFILE|DEBUGLOG)$/,
    ours: /^\/run\/resource-agents\/agent-[0-9a-f]{32}\.log$/,
  },
  { row: 'environment of agents', fact: /^call .* NOTIFY_SOCKET$/, ours: ABSENT },
  {
    row: 'environment of agents',
    fact: /^call \S+ \S+ (?:on|off|reboot|status|list|validate-all|monitor=|resource|node|fencing|attribute).* OCF_OUTPUT_FORMAT$/,
    ours: ABSENT,
  },
  {
    row: '`node_state` of a member',
    fact: /node_state\[\w+\] (?:incarnation|stalled_actions)$/,
    pacemaker: ABSENT,
  },
  // Two nodes remain, without `two_node`.
  {
    row: 'the node attribute `#quorum`',
    step: /^node-removal\/[23]$/,
    fact: /^cib .*nvpair\[status-\d-\.quorum\]$/,
    pacemaker: ABSENT,
  },
  { row: '`service_states`', fact: /^cib status\/service_states/, pacemaker: ABSENT },
  { row: '`node_check`', fact: /^cib status\/node_check/, pacemaker: ABSENT },
  { row: 'A service that is started but does not serve', fact: /^text.* Not Serving/, pacemaker: ABSENT },
  {
    row: 'record of a cancelled monitor',
    fact: /outdated lrm_rsc_op\[\S+_monitor_\d+ monitor\]$/,
    ours: ABSENT,
  },
  {
    row: 'record of a cancelled monitor',
    fact: /outdated operation_history\[monitor \w+ [078]\](?:#2)?$/,
    ours: ABSENT,
  },
  { row: 'record of a cancelled monitor', fact: /^text Operations\/.* outdated$/ },
  { row: 'Exit reason of an agent that fails or times out', fact: / error-line$/, pacemaker: ABSENT },
  { row: 'record of a reload', fact: /lrm_rsc_op\[\S+ start\] was-promoted$/, pacemaker: ABSENT },
  {
    row: 'record of a reload',
    step: /^drawn-26\//,
    fact: /^calls node1 rsc2:1 actions$/,
    pacemaker: /^reload-agent=0, promote=0$/,
    ours: /^reload-agent=0$/,
  },
  {
    row: 'record of a reload',
    step: /^drawn-26\/1$/,
    fact: /\[rsc2:1\]\/\w+\[(?:rsc2:1_last_0 )?(?:start|promote)(?: 0)?\]$|^text Operations\/node1\/rsc2:1$/,
  },
  {
    row: 'record of a stop',
    fact: /lrm_rsc_op\[\S+ stop\] op-(?:force-restart|restart-digest|secure-params|secure-digest)$/,
    ours: ABSENT,
  },
  {
    row: 'variables that 3.0 has dropped (2.1 only)',
    fact: /^call .* (?:PCMK_watchdog|CRM_notify_\w+)$/,
    ours: ABSENT,
  },
  {
    row: '`crm_mon`: the state of `pacemakerd` (2.1 only)',
    fact: /^xml pacemakerd$|^text Status of pacemakerd$/,
    ours: ABSENT,
  },
  {
    row: '`crm_mon`: the state of `pacemakerd` (2.1 only)',
    fact: /^text Cluster Summary\/Stack$/,
    ours: /^ {2}\* Stack: corosync \(Pacemaker is running\)$/,
  },
  { row: '`last-lrm-refresh`', fact: /nvpair\[cib-bootstrap-options-last-lrm-refresh\]$/, ours: ABSENT },
  { row: '`last-lrm-refresh`', fact: LAST_CHANGE, pacemaker: /\b(?:crmd|hacluster|node[2-9])\b/ },
  {
    row: '`crm_resource --cleanup` and `--refresh`: output',
    fact: /^command \d+ cleaned$/,
    pacemaker: /:\d+ on /,
    ours: /^Cleaned up /,
  },
  {
    row: 'record of the last failure',
    fact: /_last_failure_0 \w+\] op-(?:force-restart|restart-digest|secure-params|secure-digest)$/,
    pacemaker: ABSENT,
  },
  {
    row: 'record of the last failure',
    fact: /_last_failure_0 (?!monitor)\w+\] op-secure-(?:params|digest)$/,
  },
  {
    row: 'Exit reason of an agent that fails or times out',
    fact: EXIT_REASON,
    pacemaker: /Resource agent did not complete within/,
    ours: /Agent did not complete within/,
  },
  {
    row: 'Exit reason of an agent that fails or times out',
    fact: EXIT_REASON,
    pacemaker: /: No such file or directory/,
    ours: /agent \S+ is not installed/,
  },
  { row: 'exit reason of a failed migration', fact: /migrate_(?:to|from).* exit-?reason$/, pacemaker: /^$/ },
  {
    row: 'exit reason of a failed migration',
    fact: /^text Failed Resource Actions$/,
    ours: /migrate_\w+ on \w+ returned '[\w ]+' \(planned fault\)/,
  },
  {
    row: '`crm_resource --cleanup` and `--refresh`: output',
    fact: /^command \d+ cleaned$/,
    pacemaker: ABSENT,
    ours: /^Cleaned up all resources on/,
  },
  { row: '`crm_resource --fail`', fact: /_last_failure_0 asyncmon\] op-digest$/ },
  {
    row: '`crm_mon`: a resource in maintenance (2.1 only)',
    fact: /^text Full List of Resources$/,
    pacemaker: /unmanaged\)/,
    ours: /maintenance\)/,
  },
  {
    row: 'parameters of a stop after a failed start',
    step: /-(?:fails-to-start|times-out)\/|^drawn-/,
    fact: /^call \S+ \S+ stop=0#2 OCF_RESKEY_setting$/,
  },
  {
    row: 'parameters of a stop after a failed start',
    step: /-(?:fails-to-start|times-out)\/|^drawn-/,
    fact: /_last_0 stop\] op-digest$/,
  },
  { row: 'environment of agents', fact: /^call .* PCMK_LOG(?:FILE|FACILITY)$/, ours: ABSENT },
  { row: 'environment of agents', fact: /^call .* (?:HA|PCMK)_(?:mcp|quorum_type)$/, pacemaker: ABSENT },
  { row: 'texts that 3.0 has reworded', fact: / rc_text$/, pacemaker: /^OK$/, ours: /^ok$/ },
  {
    row: 'author of the last change',
    fact: LAST_CHANGE,
    pacemaker: /\bcrm_attribute\b/,
    ours: /\bcrm_standby\b/,
  },
  {
    row: '`record-pending=false` and `migrate_to` (2.1 only)',
    fact: / migrate_to=.* OCF_RESKEY_CRM_meta_record_pending$/,
    ours: /^true$/,
  },
  {
    row: '`#feature-set` of a joining node (2.1 only)',
    fact: /^cib .*nvpair\[status-\d-\.feature-set\]$/,
    pacemaker: ABSENT,
  },
  {
    row: '`#feature-set` of a joining node (2.1 only)',
    fact: /^xml .* (?:mixed_version|feature_set)$|^text Cluster Summary\/Current DC$/,
    pacemaker: /^true$|^<3\.15\.1$|MIXED-VERSION/,
  },
  {
    row: 'a node that must unfence itself',
    step: /^drawn-/,
    fact: /fence_event\[on \w+\] (?:client|origin)$/,
  },
  {
    row: '`crm_resource --cleanup` and `--refresh`: output',
    step: /^drawn-57\//,
    fact: /^command 0 cleaned$/,
    pacemaker: ABSENT,
  },
  {
    row: 'history of a migration after a join',
    step: /^drawn-(?:39|52|80|93)\/[3-9]$/,
    fact: /\[node1\].*(?:_last_0 (?:monitor|stop)|migrate_to(?: 0)?|\[stop 0)\]$/,
    pacemaker: ABSENT,
  },
  {
    row: 'history of a migration after a join',
    step: /^drawn-80\/[56]$/,
    fact: /^text Operations\/node1\/rsc[12]$/,
  },
  {
    row: 'record of the last failure',
    step: /^drawn-(?:78\/4|100\/2)$/,
    fact: /^calls node1 \w+ actions$|^order stop \w+ node1 before start \w+ node1$/,
    ours: /^reload-agent=0$|^\(absent\)$/,
  },
  {
    row: 'record of a cancelled monitor',
    step: /^drawn-(?:25\/3|104\/1)$/,
    fact: /^calls node1 rsc[14] actions$/,
    pacemaker: /^demote=0, stop=0, start=1, demote=7, stop=0$/,
    ours: /^demote=0, stop=0, start=1, stop=0$/,
  },
  {
    row: 'record of a cancelled monitor',
    step: /^drawn-(?:25\/3|104\/1)$/,
    fact: /rsc[14](?:\.demote_0\]|_last_failure_0 |_(?:demote|start)_0 |\]\/\w+\[(?:demote 7|start 1))|^text (?:Failed|Operations\/node1\/rsc[14]$)/,
  },
  {
    row: 'a changed parameter of a service that a probe has found',
    step: /^drawn-70\/4$/,
    fact: /^calls node1 rsc5:0 actions$|^order stop rsc5 node1 before start rsc5 node1$/,
    ours: /^demote=0, stop=0, start=0, promote=0$|^yes$/,
  },
  {
    row: 'a changed parameter of a service that a probe has found',
    step: /^drawn-61\/4$/,
    fact: /^calls node2 rsc5 actions$/,
    ours: /^stop=0, start=0$/,
  },
  {
    row: 'a changed parameter of a service that a probe has found',
    step: /^drawn-61\/4$/,
    fact: /^(?:calls node1|calls node2 rsc5 checks$|order|cib|xml|text)(?:.*\brsc5\b|$)| resources_running$|^text Full List/,
  },
  {
    row: 'parameters of a stop after a refresh',
    step: /^drawn-(?:61|75)\/4$/,
    fact: /^call node2 \S+ stop=0 OCF_RESKEY_setting$/,
  },
  {
    row: 'parameters of the demotion of a deleted primary',
    step: /^(?:drawn-75\/4|promotable-is-renamed-and-deleted\/\d)$/,
    fact: /^call \S+ \S+ demote=0 OCF_RESKEY_(?:live|password|setting)$/,
    pacemaker: ABSENT,
  },
  {
    row: 'number of a unique instance that is deleted, or above `clone-max`',
    step: /^(?:drawn-75\/4|(?:clone-is-unique|meta-globally-unique)\/3)$/,
    fact: /^call \S+ \w+:\d (?:demote|stop)=0 OCF_RESKEY_CRM_meta_(?:clone|globally_unique)$/,
    pacemaker: ABSENT,
    ours: /^(?:\d|true)$/,
  },
  {
    row: 'shutdown of a node with running probes',
    step: /^drawn-58\/4$/,
    fact: /\[node2\].*\[rsc2_monitor_10800000 monitor\]$/,
    pacemaker: ABSENT,
  },
  {
    row: 'a terminated transition has run an action',
    step: /^drawn-87\/4$/,
    fact: /\[rsc1\].*monitor[_ ]10800000|\[node2\]\/resource_history\[rsc1\]$|^text Operations\/node[12]\/rsc1$/,
  },
  {
    row: 'several nodes are unfenced at once',
    step: /^drawn-72\/0$/,
    fact: /^calls node\d fence_twin actions$/,
    pacemaker: /^(on node\d=0), \1$/,
    ours: /^on node\d=0$/,
  },
  {
    row: '`list` of a device with `pcmk_host_check=dynamic-list`',
    step: /^drawn-51\/4$/,
    fact: /^calls node2 fence_twin checks$/,
    ours: /^list=0$/,
  },
];
