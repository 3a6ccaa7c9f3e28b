/** Alerts of each kind, and their settings. */
import type { AcceptedDifference, Scenario } from '../scenario.ts';

const AGENT = '/usr/share/twin/alert';

export const scenarios: readonly Scenario[] = [
  {
    name: 'alerts-of-resources',
    nodes: 1,
    configuration: `alert all ${AGENT} to operator`,
    steps: `@configure primitive a ocf:twin:Service op monitor interval=2s op start timeout=3s
      @crash node1 a
      crm_resource --resource a --fail --node node1
      crm_resource --resource a --meta --set-parameter target-role --parameter-value Stopped
      @fail node1 a start hang
      + crm_resource --resource a --meta --delete-parameter target-role`,
  },
  {
    name: 'alerts-of-nodes',
    configuration: `alert nodes ${AGENT} select nodes to operator`,
    steps: `@stop node2
      @start node2`,
  },
  {
    name: 'alerts-of-fencing',
    nodes: 1,
    configuration: `primitive d stonith:fence_twin params label=d switches=no pcmk_host_list=node9 pcmk_off_retries=1
      alert fencing ${AGENT} select fencing to operator`,
    steps: `stonith_admin --reboot node9
      stonith_admin --unfence node9
      @fail any d off 1
      + stonith_admin --fence node9
      stonith_admin --fence node8`,
  },
  {
    name: 'alerts-of-attributes',
    nodes: 1,
    configuration: `alert some ${AGENT} select attributes { watched } to operator`,
    steps: `attrd_updater --name watched --update 1
      + attrd_updater --name other --update 1
      attrd_updater --name watched --update 1
      attrd_updater --name watched --delete`,
  },
  {
    name: 'alerts-with-settings',
    nodes: 1,
    configuration: `alert two ${AGENT} attributes channel=mail level=1 meta timestamp-format="year %C" timeout=20s to { first attributes level=2 } to { second meta timestamp-format=fixed } to { third meta enabled=false }
      alert none ${AGENT}
      alert disabled ${AGENT} meta enabled=false to nobody`,
    steps: `@configure primitive a ocf:twin:Service
      @delete two
      @delete a`,
  },
];

export const accepted: readonly AcceptedDifference[] = [
  {
    row: 'alert for a cancelled monitor',
    step: /^alerts-of-resources\/2$/,
    fact: /^calls node1 operator alerts$| a monitor 2000 0=0 CRM_alert_(?:desc|status)$/,
  },
];
