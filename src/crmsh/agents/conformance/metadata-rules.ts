/** The requirements of the cluster and its tools for the metadata of an agent. */
import { parseIntervalOrZero } from '../../../core/model/interval.ts';
import { attribute, child, type XmlElement } from '../../../core/xml/element.ts';
import { listMetadata } from '../../../planning/agents/metadata-checks.ts';
import { getName } from '../../../planning/agents/primitives.ts';
import type { Verdict } from './verdicts.ts';

const fail = (text: string, remedy: string): Verdict => ({ grade: 'FAILED', text, remedy });
const warn = (text: string, remedy: string): Verdict => ({ grade: 'warning', text, remedy });

export const findMetadataMistakes = (metadata: XmlElement): readonly Verdict[] => [
  ...findMissingActions(listMetadata(metadata, 'action').map(getName)),
  ...listMetadata(metadata, 'action').flatMap(checkAction),
  ...listMetadata(metadata, 'parameter').flatMap(checkParameter),
];

function findMissingActions(names: readonly string[]): readonly Verdict[] {
  const pairs = [
    ['promote', 'demote'],
    ['migrate_to', 'migrate_from'],
  ].filter(pair => pair.some(name => names.includes(name)));
  return ['start', 'stop', 'monitor', ...pairs.flat()]
    .filter(name => !names.includes(name))
    .map(name =>
      fail(
        `the metadata do not list the action ${name}`,
        `add <action name="${name}" timeout="20s"/> to <actions>`,
      ),
    );
}

function checkAction(action: XmlElement): readonly Verdict[] {
  const name = getName(action);
  const text = attribute(action, 'timeout');
  if (parseIntervalOrZero(text) <= 0) {
    const problem = text === undefined ? 'no timeout' : `the invalid timeout "${text}"`;
    return [
      fail(`the action ${name} has ${problem}`, 'advise the shortest safe timeout, such as timeout="20s"'),
    ];
  }
  return name === 'monitor' && parseIntervalOrZero(attribute(action, 'interval')) <= 0
    ? [warn('the action monitor has no interval', 'advise one, such as interval="10s"')]
    : [];
}

function checkParameter(
  parameter: XmlElement,
  index: number,
  all: readonly XmlElement[],
): readonly Verdict[] {
  const name = getName(parameter);
  if (name === '') return [fail(`the parameter in line ${parameter.line} has no name`, 'add name="…"')];
  if (all.slice(0, index).map(getName).includes(name))
    return [fail(`the parameter ${name} is listed twice`, 'delete or rename one of them')];
  if (!/^\w+$/.test(name))
    return [
      warn(`a shell cannot read the variable OCF_RESKEY_${name}`, 'use only letters, digits and _ in names'),
    ];
  return child(parameter, 'content') === undefined
    ? [warn(`the parameter ${name} has no type`, 'add <content type="string"/>')]
    : [];
}
