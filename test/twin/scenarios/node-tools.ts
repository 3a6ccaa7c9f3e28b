/** `crm_node`, `crmadmin`, and the requests of `crm_resource` to the controller. */
import { LAST_CHANGE } from '../accepted.ts';
import type { AcceptedDifference, Scenario } from '../scenario.ts';

export const scenarios: readonly Scenario[] = [
  {
    name: 'crm-node-queries',
    configuration: '',
    steps: `crm_node --name
      + node2: crm_node --cluster-id
      + crm_node --list
      + crm_node --partition
      + crm_node --quorum
      + crm_node --name-for-id 2
      + crm_node --name-for-id 9
      @stop node2
      crm_node --list
      + crm_node --partition
      crm_node --remove 2
      crm_node --force --remove 2`,
  },
  {
    name: 'crmadmin-queries',
    configuration: '',
    steps: `node2: crmadmin --dc_lookup
      + crmadmin --dc_lookup --quiet
      + crmadmin --status node1
      + crmadmin --status node2 --quiet
      + crmadmin --status node2 --timeout 0 --output-as=xml
      + crmadmin --nodes
      + crmadmin --nodes --bash-export
      + crmadmin --nodes=remote
      + crmadmin --pacemakerd
      + crmadmin --pacemakerd --quiet`,
  },
  {
    name: 'cleanup-of-one-operation',
    nodes: 1,
    configuration: `property start-failure-is-fatal=false
      primitive a ocf:twin:Service op monitor interval=2s`,
    steps: `@fail node1 a start 1
      + @crash node1 a
      crm_resource --resource a --cleanup --operation monitor --interval 2s
      crm_resource --resource a --cleanup`,
  },
];

export const accepted: readonly AcceptedDifference[] = [
  {
    row: '`crm_node --remove`',
    step: /^crm-node-queries\//,
    fact: /^command \d+ errors$/,
    ours: /requires --force/,
  },
  { row: '`crm_node --remove`', step: /^crm-node-queries\/5$/, fact: LAST_CHANGE, ours: /crmd|hacluster/ },
  {
    row: '`crm_resource --cleanup` of a fail count without its record',
    step: /^cleanup-of-one-operation\/2$/,
    fact: /^calls node1 a actions$|lrm_rsc_op\[|operation_history\[|^xml failures|^text (?:Operations|Failed Resource Actions)/,
  },
];
