/** The life of a primitive resource. */
import type { Scenario } from '../scenario.ts';

export const scenarios: readonly Scenario[] = [
  {
    name: 'primitive-fails',
    configuration: 'primitive a ocf:twin:Service meta migration-threshold=2 op monitor interval=2s',
    steps: `
      @crash node1 a
      crm_failcount --query --resource a --node node1
      @fail node1 a monitor 1
      crm_resource --cleanup --resource a`,
  },
];
