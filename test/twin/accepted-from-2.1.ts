/** The facts in which the releases of Pacemaker differ from each other, and this project follows 2.1. */
import type { AcceptedDifference } from './scenario.ts';

const REWORDED = 'texts that 3.0 has reworded';

const FACTS: readonly AcceptedDifference[] = [
  { row: '`in_ccm` and `crmd` of a `node_state`', fact: /^cib status\/node_state\[\w+\] (?:in_ccm|crmd)$/ },
  {
    row: 'id of a transient attribute with a colon in its name',
    fact: /^cib status\/node_state\[\w+\]\/nvpair\[\S+(?:[.:]\d+)(?:\.monitor_\d+)?\]$/,
  },
  {
    row: 'author of the last change',
    fact: /^cib cib update-client$|^xml summary\/last_change client$|^text Cluster Summary\/Last change$/,
    pacemaker: /^root$| via root /,
  },
  {
    row: 'XML output',
    fact: /^xml (?:resources\/.* maintenance|summary\/last_update origin|summary\/stack pacemakerd-state|tickets\/\S+ granted)$/,
    ours: /^\(absent\)$/,
  },
  { row: REWORDED, fact: / rc_text$|^xml failures\/.* (?:exit)?status$| CRM_alert_desc$/ },
  { row: REWORDED, fact: /^text (?:Failed Resource Actions|Cluster Summary\/Last updated)$/ },
  { row: REWORDED, fact: /^xml summary\/cluster_options no-quorum-policy$/, ours: /^suicide$/ },
  {
    row: REWORDED,
    fact: /^command \d+ output$/,
    ours: /^WARNING: Creating rsc_location |^scope=\w+ {2}name=|^(?:node\d )+\n$/,
  },
  {
    row: '`PCMK_node_start_state`',
    step: /^setting-start-state\//,
    fact: /^cib nodes\/.* value$/,
    ours: /^(?:on|off)$/,
  },
  { row: 'log settings of agents', fact: /^call node[3-9] .* (?:HA|PCMK)_logfacility$/i, ours: /^daemon$/ },
  { row: 'log settings of agents', fact: /^call .* PCMK_DEBUGLOG$/, ours: /^\(absent\)$/ },
  { row: 'the parameter for the target', step: /^agents-fence-devices-/, fact: /^call .* input port$/ },
  {
    row: '`attrd_updater` without `--node` on a remote node',
    step: /^remote-tools\/[3-9]$/,
    fact: /color\]$|^xml node_attributes(?:\/node\[node3\])?$|^text Node Attributes$|^command 0 output$/,
  },
  {
    row: 'election of the DC: uptime',
    fact: /^cib cib dc-uuid$|^text Cluster Summary\/Current DC$|^xml (?:summary\/current_dc\S*|nodes\/.* is_dc)$/,
  },
  {
    row: 'a joining node has a newer CIB than the DC',
    step: /^node-cluster-restart\/5$/,
    fact: /^calls node2 \w actions$/,
    pacemaker: /^probe=7/,
  },
  // Without their shared parameters, the agents choose other promotion scores, and all facts differ.
  { row: 'an attribute set with `id-ref`', step: /^agents-notifications\//, fact: /^/ },
];

export const ACCEPTED_FROM_2_1 = FACTS.map(entry => ({ ...entry, follows: '2.1' }) as const);
