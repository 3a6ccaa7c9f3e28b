/** Transient node attributes. */
import type { Scenario } from '../scenario.ts';

export const scenarios: readonly Scenario[] = [
  {
    name: 'attribute-values',
    configuration: `primitive a ocf:twin:Service op monitor interval=1h
      location a-ready a rule -inf: not_defined ready or ready lt 2`,
    steps: `attrd_updater --name ready --update 1 --node node2
      attrd_updater --name ready --query --node node2
      + attrd_updater --name ready --query
      + attrd_updater --name unknown --query
      attrd_updater --name ready --update value++ --node node2
      attrd_updater --name ready --update value+=5 --node node2
      + attrd_updater --name 'disk:1' --update 'a b' --set disks
      attrd_updater --name ready --delete --node node2`,
  },
  {
    name: 'attribute-delay',
    nodes: 1,
    configuration: '',
    steps: `attrd_updater --name slow --update 1 --delay 600
      attrd_updater --name slow --query
      + attrd_updater --refresh
      attrd_updater --name slow --update-both 2 --delay 1
      + @until slow\\s+: 2
      attrd_updater --name slow --update-delay --delay 600
      attrd_updater --name slow --delete`,
  },
  {
    name: 'attribute-private-and-pattern',
    nodes: 1,
    configuration: '',
    steps: `attrd_updater --name hidden --update 1 --private
      + attrd_updater --name link-1 --update 1
      + attrd_updater --name link-2 --update 1
      attrd_updater --name hidden --update 2
      attrd_updater --name hidden --query
      + crm_attribute --lifetime reboot --node node1 --pattern '^link-' --update 5
      crm_attribute --lifetime reboot --node node1 --pattern '^link-1' --delete`,
  },
  {
    name: 'attribute-lifetime',
    configuration: '',
    steps: `crm_attribute --node node2 --lifetime reboot --name short --update 1
      + crm_attribute --node node2 --lifetime forever --name long --update 1
      + attrd_updater --name short --update 2
      @stop node2
      @start node2
      node2: attrd_updater --name short --query --node node1`,
  },
];
