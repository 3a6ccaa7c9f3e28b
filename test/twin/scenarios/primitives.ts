/** Events in the life of a primitive resource, beyond those in lives.ts. */
import type { AcceptedDifference, Scenario } from '../scenario.ts';
import { formatMetadata } from '../stand-ins.ts';

const MACHINE = 'primitive a ocf:twin:Service meta allow-migrate=true op monitor interval=1h';

export const scenarios: readonly Scenario[] = [
  {
    name: 'primitive-migrates',
    configuration: `${MACHINE}
      primitive user ocf:twin:Service
      order user-after-a a user`,
    steps: `
      crm_resource --move --resource a --node node2
      crm_resource --move --resource a --node node1
      crm_resource --resource a --meta --set-parameter allow-migrate --parameter-value false
      + crm_resource --move --resource a --node node2`,
  },
  {
    name: 'primitive-fails-to-migrate',
    configuration: MACHINE,
    steps: `
      @fail node1 a migrate_to 1
      + crm_resource --move --resource a --node node2
      crm_resource --cleanup --resource a
      @fail node1 a migrate_from 1
      + crm_resource --move --resource a --node node1`,
  },
  {
    name: 'primitive-fails-to-reload',
    configuration: 'primitive a ocf:twin:Service params live=1 op monitor interval=1h',
    steps: `
      @fail node1 a reload-agent 1
      + crm_resource --resource a --set-parameter live --parameter-value 2
      crm_resource --cleanup
      @configure primitive a ocf:twin:Service params live=3 setting=1 op monitor interval=1h`,
  },
  {
    name: 'primitive-reloads-with-older-agent',
    agents: {
      Old: formatMetadata('1.0', ['state unique="1"', 'fake'], ['start', 'stop', 'monitor', 'reload']),
    },
    configuration: 'primitive a ocf:twin:Old params fake=1 state=/one op monitor interval=1h',
    steps: `
      crm_resource --resource a --set-parameter fake --parameter-value 2
      crm_resource --resource a --set-parameter state --parameter-value /two`,
  },
  {
    name: 'primitive-gets-another-agent',
    configuration: 'primitive a ocf:twin:Service op monitor interval=1h',
    steps: `
      @configure primitive a ocf:twin:Plain op monitor interval=1h
      @configure primitive b ocf:twin:Missing`,
  },
  {
    name: 'primitive-is-found-active',
    configuration: '',
    steps: `
      @activate node2 a
      + @configure primitive a ocf:twin:Service params setting=1 meta resource-stickiness=10 op monitor interval=1h
      @activate node1 b
      + @activate node2 b
      + @configure primitive b ocf:twin:Service op monitor interval=1h`,
  },
  {
    name: 'primitive-fails-its-probes',
    configuration: '',
    steps: `
      @fail node1 a probe 1
      + @configure primitive a ocf:twin:Service
      @fail node1 b probe 5
      + @configure primitive b ocf:twin:Service
      @fail node2 c probe 6
      + @configure primitive c ocf:twin:Service
      crm_resource --cleanup`,
  },
  {
    name: 'primitive-has-hard-errors',
    configuration: 'primitive a ocf:twin:Service op monitor interval=2s',
    steps: `
      @fail node1 a monitor 5
      @fail node2 a monitor 6
      crm_resource --cleanup --resource a --operation monitor --interval 2s
      @fail node1 a monitor 190`,
  },
  {
    name: 'primitive-times-out',
    configuration:
      'primitive a ocf:twin:Service op start interval=0 timeout=4s op monitor interval=2s timeout=4s',
    steps: `
      @fail node1 a monitor hang
      + @until Failed Resource Actions
      @fail node1 a start hang
      + crm_resource --resource a --set-parameter setting --parameter-value 2
      + @until Started node2`,
  },
  {
    name: 'primitive-is-deleted-after-a-failure',
    configuration: 'primitive a ocf:twin:Service op monitor interval=2s',
    steps: `
      @crash node1 a
      crm_resource --delete --resource a --resource-type primitive
      @configure primitive a ocf:twin:Service
      @fail node1 a stop 1 always
      + @delete a
      @repair
      + crm_resource --cleanup --resource a`,
  },
  {
    name: 'primitive-follows-another',
    configuration: `primitive a ocf:twin:Service op monitor interval=2s
      primitive b ocf:twin:Service op monitor interval=1h
      colocation b-with-a inf: b a
      order b-after-a a b`,
    steps: `
      @crash node1 a
      crm_resource --resource a --set-parameter live --parameter-value 2
      crm_resource --ban --resource b --node node1
      crm_resource --refresh`,
  },
  {
    name: 'primitive-uses-a-template',
    configuration: `rsc_template t ocf:twin:Service params setting=1 op monitor interval=1h
      primitive a @t params live=1`,
    steps: `
      @configure rsc_template t ocf:twin:Service params setting=2 op monitor interval=1h
      crm_resource --resource a --set-parameter live --parameter-value 2
      crm_resource --resource a --get-parameter setting`,
  },
];

export const accepted: readonly AcceptedDifference[] = [
  {
    row: 'a resource gets another agent',
    step: /^primitive-gets-another-agent\/1$/,
    fact: /^calls node1 a actions$/,
    ours: /^stop=0, probe=7, start=0$/,
  },
  {
    row: 'a monitor reports a degraded service, and then a healthy one',
    step: /^primitive-has-hard-errors\/4$/,
    fact: /a_last_failure_0 monitor\]$|\[monitor 2000ms 190\]$|^xml failures|^text (?:Failed Resource Actions|Operations\/node1\/a)$/,
  },
  {
    row: '`crm_resource --refresh` or `--cleanup` of an active resource that is no longer configured',
    step: /^primitive-is-deleted-after-a-failure\/5$/,
    fact: /^calls node1 a actions$/,
    ours: /^probe=0, stop=0$/,
  },
];
