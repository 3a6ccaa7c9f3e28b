/** Warns about names and values that the cluster cannot read, and would ignore in silence. */

import { findSimilarName } from '../base/similar-name.ts';
import { findIgnoredDemotion } from '../cib/validate/ignored-demotion.ts';
import { checkDuration, findUnreadableValues } from '../cib/validate/values.ts';
import { ACCEPTANCE_OPTIONS, ACCEPTANCE_PREFIX, parseReason } from '../model/options/acceptance-options.ts';
import type { OptionDefinition } from '../model/options/definition.ts';
import { findOption, isValidOptionValue, OPTIONS } from '../model/options/registry.ts';
import { CHECK_OPTION_NAMES } from '../model/url-check.ts';
import { findNameProblem, SETTING_PREFIX } from '../postgresql/cluster-settings.ts';
import { attribute, attributePairs, childrenNamed, walk, type XmlElement } from '../xml/element.ts';
import type { Finding } from './check-references.ts';
import { type CrmObject, DEFAULT_SET_IDS, isResource } from './objects.ts';

export function checkOptions(objects: readonly CrmObject[]): readonly Finding[] {
  return objects.flatMap(object => {
    const parts = [...walk(object.element)];
    const messages = [
      ...checkObjectOptions(object),
      ...parts.filter(({ name }) => name === 'op').flatMap(checkOperationSets),
      ...parts.flatMap(findUnreadableValues),
      ...parts.flatMap(findIgnoredDemotion),
      ...parts.flatMap(findTypographicQuotes),
      ...parts.flatMap(findMissingValue),
    ];
    return messages.map(message => ({ severity: 'warning', object: object.id, message }));
  });
}

function checkObjectOptions({ kind, id, element }: CrmObject): readonly string[] {
  // Agents store their own values in other sets.
  if (kind === 'property')
    return id === DEFAULT_SET_IDS.property ? checkAttributeSet(element, 'cluster') : [];
  if (kind === 'rsc_defaults')
    return [...checkAttributeSet(element, 'resource'), ...findDefaultAcceptances(element)];
  if (kind === 'op_defaults') return checkAttributeSet(element, 'operation');
  if (kind === 'alert') return checkAlertMeta(element);
  if (!isResource(kind) && kind !== 'rsc_template') return [];
  return childrenNamed(element, 'meta_attributes').flatMap(set => checkAttributeSet(set, 'resource'));
}

const ALERT_META = ['enabled', 'timeout', 'timestamp-format', 'incidents'];

/** Checks the meta attributes of an alert and of its recipients. */
const checkAlertMeta = (alert: XmlElement): readonly string[] =>
  [...walk(alert)]
    .flatMap(part => (part.name === 'meta_attributes' ? childrenNamed(part, 'nvpair') : []))
    .flatMap(nvpair => attribute(nvpair, 'name') ?? [])
    .filter(name => !ALERT_META.includes(name))
    .flatMap(name => {
      const similar = findSimilarName(name, ALERT_META);
      return similar === undefined ? [] : `unknown meta attribute ${name}; did you mean ${similar}?`;
    });

const TERMS = {
  cluster: 'cluster property',
  resource: 'meta attribute',
  operation: 'attribute of operations',
};

/** Valid names that Pacemaker's lists of options omit: its programs write them, or they are for special resources. */
const UNLISTED_NAMES: Readonly<Record<keyof typeof TERMS, readonly string[]>> = {
  cluster: ['last-lrm-refresh'],
  resource: ['provides', 'collocated', 'container', 'description'],
  operation: ['description', 'allow-migrate'],
};

function checkAttributeSet(set: XmlElement, scope: keyof typeof TERMS): readonly string[] {
  return childrenNamed(set, 'nvpair').flatMap(nvpair => {
    const [name, value] = [attribute(nvpair, 'name'), attribute(nvpair, 'value')];
    if (name === undefined || UNLISTED_NAMES[scope].includes(name)) return [];
    if (scope === 'resource' && name.startsWith(ACCEPTANCE_PREFIX)) return checkAcceptance(name, value);
    if (scope === 'resource' && name.startsWith(SETTING_PREFIX))
      return findNameProblem(name.slice(SETTING_PREFIX.length).toLowerCase()) ?? [];
    // `check-url-checks.ts` examines these.
    if (scope === 'resource' && CHECK_OPTION_NAMES.includes(name)) return [];
    const option = findOption(scope, name);
    if (option === undefined) return `unknown ${TERMS[scope]} ${name}`;
    return value === undefined || value === '#default' ? [] : checkValue(option, name, value);
  });
}

function checkAcceptance(name: string, value = ''): readonly string[] {
  const names = ACCEPTANCE_OPTIONS.map(option => option.name);
  if (!names.includes(name))
    return [`unknown meta attribute ${name}; these accept a finding: ${names.join(', ')}`];
  return parseReason(value) === undefined
    ? [`${name} has no effect without a reason: write ${name}="YOUR REASON"`]
    : [];
}

const findDefaultAcceptances = (defaults: XmlElement): readonly string[] =>
  childrenNamed(defaults, 'nvpair')
    .flatMap(nvpair => attribute(nvpair, 'name') ?? [])
    .filter(name => name.startsWith(ACCEPTANCE_PREFIX))
    .map(name => `${name} has no effect as a default: set it on the resource`);

function checkValue(option: OptionDefinition, name: string, value: string): readonly string[] {
  const { type, values } = option;
  // Only the digits at the start of `1,000` or `1.5` are read.
  const isCut = /integer|score/.test(type) && /^\s*[+-]?\d+[^\d\s]/.test(value);
  if (isCut || !isValidOptionValue(option, value))
    return [
      `invalid value ${name}="${value}"; expected ${values === undefined ? type : `one of ${values.join(', ')}`}`,
    ];
  const problem = type === 'duration' || type === 'timeout' ? checkDuration(value) : undefined;
  return problem === undefined ? [] : [`${name}="${value}" ${problem}`];
}

/** In crm syntax, an unknown name after `op` is a parameter for the agent. So a misspelt attribute is one, too. */
function checkOperationSets(operation: XmlElement): readonly string[] {
  const names = OPTIONS.operation.map(({ name }) => name).filter(name => name !== 'name');
  const parameters = childrenNamed(operation, 'instance_attributes').flatMap(set =>
    childrenNamed(set, 'nvpair'),
  );
  return [
    ...childrenNamed(operation, 'meta_attributes').flatMap(set => checkAttributeSet(set, 'operation')),
    ...parameters.flatMap(nvpair => {
      const name = attribute(nvpair, 'name') ?? '';
      const similar = names.includes(name) ? undefined : findSimilarName(name.toLowerCase(), names);
      if (similar === undefined) return [];
      return `operation ${attribute(operation, 'name')} has no attribute ${name}, which only the agent gets; did you mean ${similar}?`;
    }),
  ];
}

/** Word processors and web pages replace straight quotes. The replacements become a part of the value. */
const findTypographicQuotes = (element: XmlElement): readonly string[] =>
  [...attributePairs(element)]
    .filter(([, value]) => /^[“”„‘’‚«»″]/.test(value))
    .map(([name, value]) => {
      const shownName = name === 'value' ? (attribute(element, 'name') ?? name) : name;
      return `the value of ${shownName} begins with the typographic quote ${value[0]}, which is a part of it; write "`;
    });

/** crm syntax allows a name alone, so the second word of a value without quotes becomes a name. */
function findMissingValue(element: XmlElement): readonly string[] {
  const isMissing =
    element.name === 'nvpair' && (attribute(element, 'value') ?? attribute(element, 'id-ref')) === undefined;
  return isMissing ? [`${attribute(element, 'name')} has no value; a value with blanks needs quotes`] : [];
}
