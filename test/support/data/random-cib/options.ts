import { element, type XmlElement } from '../../../../src/core/xml/element.ts';
import type { RandomSource } from './random-source.ts';
import { generateDefaultsRule } from './rules.ts';

export function generateOptions(
  random: RandomSource,
  { fencing }: { readonly fencing: boolean },
): XmlElement {
  const rare = <T>(value: () => T): T | undefined => random.maybe(0.06, value);
  const values = {
    'stonith-enabled': fencing ? 'true' : 'false',
    'no-quorum-policy': random.maybe(0.35, () =>
      random.pick(['stop', 'freeze', 'ignore', 'demote', 'suicide']),
    ),
    'symmetric-cluster': random.maybe(0.12, () => 'false'),
    'placement-strategy': random.maybe(0.2, () => random.pick(['utilization', 'minimal', 'balanced'])),
    'node-health-strategy': random.maybe(0.12, () =>
      random.pick(['migrate-on-red', 'only-green', 'progressive', 'custom']),
    ),
    'node-health-base': rare(() => random.pick(['10', '-10'])),
    'node-health-yellow': rare(() => '-20'),
    'stop-all-resources': random.maybe(0.02, () => 'true'),
    'maintenance-mode': random.maybe(0.04, () => 'true'),
    'startup-fencing': rare(() => 'false'),
    'stonith-action': rare(() => random.pick(['off', 'reboot'])),
    'concurrent-fencing': rare(() => random.boolean()),
    'enable-startup-probes': rare(() => 'false'),
    'start-failure-is-fatal': random.maybe(0.15, () => 'false'),
    'stop-orphan-resources': rare(() => 'false'),
    'stop-orphan-actions': rare(() => 'false'),
    'shutdown-lock': random.maybe(0.1, () => 'true'),
    'shutdown-lock-limit': rare(() => random.pick(['5min', '2h'])),
    'priority-fencing-delay': rare(() => '15s'),
    'stonith-watchdog-timeout': rare(() => '10s'),
    'have-watchdog': rare(() => 'true'),
    'batch-limit': rare(() => '5'),
    'cluster-delay': rare(() => '120s'),
    'remove-after-stop': random.maybe(0.02, () => 'true'),
  };
  return element('crm_config', {}, random.attributeSet('cluster_property_set', values));
}

export function generateDefaults(random: RandomSource): readonly XmlElement[] {
  const resource = [
    ...random.attributeSet('meta_attributes', {
      'resource-stickiness': random.maybe(0.3, () => random.pick(['1', '10', '100', 'INFINITY', '-5'])),
      'migration-threshold': random.maybe(0.2, () => random.pick(['1', '2', '3'])),
      'failure-timeout': random.maybe(0.1, () => random.pick(['60s', '1h'])),
    }),
    ...(random.maybe(0.08, () =>
      random.attributeSet(
        'meta_attributes',
        { priority: '7', 'allow-migrate': 'true' },
        generateDefaultsRule(random, 'resource'),
      ),
    ) ?? []),
  ];
  const operation = [
    ...random.attributeSet('meta_attributes', {
      timeout: random.maybe(0.2, () => '30s'),
      'record-pending': random.maybe(0.05, () => 'false'),
    }),
    ...(random.maybe(0.08, () =>
      random.attributeSet(
        'meta_attributes',
        { timeout: '40s', 'on-fail': random.pick(['ignore', 'stop', 'standby']) },
        generateDefaultsRule(random, 'operation'),
      ),
    ) ?? []),
  ];
  return [element('rsc_defaults', {}, resource), element('op_defaults', {}, operation)];
}
