/** Manual pages and parts of them about options, from the registry of options. */
import type { OptionDefinition, OptionScope } from '../../src/core/model/options/definition.ts';
import { OPTIONS } from '../../src/core/model/options/registry.ts';
import type { Block, Page, Part } from './page.ts';

const TITLES: Readonly<Record<OptionScope, string>> = {
  cluster: 'CLUSTER OPTIONS',
  resource: 'RESOURCE META-ATTRIBUTES',
  operation: 'OPERATION OPTIONS',
  'fence-device': 'FENCE DEVICE PARAMETERS',
  host: 'ENVIRONMENT',
};

export const createOptionPart = (scope: OptionScope): Part => ({
  title: TITLES[scope],
  blocks: OPTIONS[scope].map(
    (option): Block => ({ kind: 'item', term: option.name, text: describeOption(option) }),
  ),
});

/** All options of the configuration. */
export const createOptionPage = (): Page => ({
  name: 'pacemaker-options',
  section: 7,
  summary: 'options in the configuration of a cluster',
  parts: (['cluster', 'resource', 'operation', 'fence-device'] as const).map(createOptionPart),
});

export function describeOption(option: OptionDefinition): string {
  const { aliases = [], values, category, summary, help } = option;
  const details = [
    ...(values === undefined ? [] : [`Values: ${values.join(', ')}.`]),
    ...(option.default === undefined || option.default === '' ? [] : [`Default: ${option.default}.`]),
    ...(aliases.length === 0 ? [] : [`Older names: ${aliases.join(', ')}.`]),
    ...(category === 'deprecated' ? ['Deprecated.'] : []),
  ];
  return [`${summary}.`, ...(help === undefined ? [] : [help]), ...details].join(' ');
}
