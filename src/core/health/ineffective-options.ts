/** Options of resources that can never work, while an administrator relies on them. The shell refuses these values; pcs and `cibadmin` do not. */

import { memoize } from '../base/memoize.ts';
import { sectionOf } from '../cib/sections.ts';
import { EXECUTOR_OPTION_NAMES } from '../model/executor-options.ts';
import { findOption, isValidOptionValue } from '../model/options/registry.ts';
import { CHECK_OPTION_NAMES, findCheckMistake } from '../model/url-check.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { attribute, childrenNamed, idOf, walk, type XmlElement } from '../xml/element.ts';
import type { Finding } from './problems.ts';
import { indexResources } from './ties.ts';

interface Setting {
  /** A resource, a template, or `rsc_defaults`. */
  readonly owner: XmlElement;
  readonly name: string;
  readonly value: string;
}

const listSettings = memoize((section: XmlElement): readonly Setting[] =>
  [...walk(section)].flatMap(owner =>
    childrenNamed(owner, 'meta_attributes')
      .flatMap(set => childrenNamed(set, 'nvpair'))
      .map(pair => ({ owner, name: attribute(pair, 'name') ?? '', value: attribute(pair, 'value') ?? '' }))
      .filter(({ name, value }) => EXECUTOR_OPTION_NAMES.includes(name) && value !== '#default'),
  ),
);

/** A sentence without its full stop. It never repeats a URL, which can have a password. */
function findMistake(status: ClusterStatus, { owner, name, value }: Setting): string | undefined {
  if (!CHECK_OPTION_NAMES.includes(name)) {
    const option = findOption('resource', name);
    const isValid = option === undefined || isValidOptionValue(option, value);
    return isValid ? undefined : `${name} is not valid: "${value}" is no value of that option`;
  }

  if (owner.name !== 'primitive' && owner.name !== 'template')
    return `${name} is not inherited: set it on a primitive`;
  const lacksUrl =
    indexResources(status)
      .get(idOf(owner) ?? '')
      ?.meta.has('check-url') === false;
  return name !== 'check-url' && lacksUrl
    ? `${name} has no effect without check-url`
    : findCheckMistake(name, value);
}

export const findIneffectiveOptions = (status: ClusterStatus): readonly Finding[] =>
  (['resources', 'rsc_defaults'] as const)
    .flatMap(name => sectionOf(status.cib, name) ?? [])
    .flatMap(section => listSettings(section))
    .flatMap((setting): readonly Finding[] => {
      const mistake = findMistake(status, setting);
      if (mistake === undefined) return [];

      const id = idOf(setting.owner) ?? setting.owner.name;
      const resources = indexResources(status).has(id) ? [id] : [];
      return [
        {
          kind: 'ineffective-value',
          severity: 'attention',
          subject: resources[0] ?? '',
          resources,
          cause: setting.name,
          text: `For ${id}, ${mistake}`,
          details: 'The cluster ignores that value. Correct it, or delete it.',
        },
      ];
    });
