/** The fencing topology: levels of devices for a node, from the configuration or registered by clients. */
import { parsePattern } from '../base/pattern.ts';
import { isSameNodeName, type NodeName, nodeNameKey } from '../model/names.ts';
import { attribute, childrenNamed, type XmlElement } from '../xml/element.ts';
import { sectionOf } from './sections.ts';

/** The devices of each level, which must all succeed. Levels are tried in this order. */
export type Levels = readonly (readonly string[])[];

/**
 * `undefined` if the node has no level: then any device can fence it. The levels for its name count; without any, those of
 * the first pattern or node attribute that matches.
 */
export function findLevels(
  target: NodeName,
  cib: XmlElement | undefined,
  registered: readonly XmlElement[],
): Levels | undefined {
  const section = cib === undefined ? undefined : sectionOf(cib, 'fencing-topology');
  const allLevels = [...registered, ...childrenNamed(section ?? NOTHING, 'fencing-level')].filter(
    isValidLevel,
  );
  const match =
    allLevels.find(level => isSameNodeName(attribute(level, 'target'), target)) ??
    allLevels.find(level => matchesTarget(level, target, cib));
  if (match === undefined) return undefined;
  const levels = new Map<number, readonly string[]>();
  for (const level of allLevels.filter(level => formatTarget(level) === formatTarget(match))) {
    const index = readIndex(level);
    levels.set(index, [...new Set([...(levels.get(index) ?? []), ...readDevices(level)])]);
  }
  return [...levels].toSorted(([left], [right]) => left - right).map(([, devices]) => devices);
}

const NOTHING: XmlElement = { name: 'nothing', attributes: [], children: [] };

const readIndex = (level: XmlElement): number => Number(attribute(level, 'index'));

const readDevices = (level: XmlElement): readonly string[] =>
  (attribute(level, 'devices') ?? '').split(/[\s,]+/).filter(device => device !== '');

export function isValidLevel(level: XmlElement): boolean {
  const index = readIndex(level);
  const isValidIndex = Number.isInteger(index) && index >= 1 && index <= 9;
  return isValidIndex && readDevices(level).length > 0 && formatTarget(level) !== undefined;
}

/** Such a level matches no node. */
export function hasInvalidPattern(level: XmlElement): boolean {
  const pattern = attribute(level, 'target-pattern');
  return pattern !== undefined && parsePattern(pattern) === undefined;
}

export const describeInvalidPatterns = (cib: XmlElement): readonly (readonly [XmlElement, string])[] =>
  childrenNamed(sectionOf(cib, 'fencing-topology') ?? NOTHING, 'fencing-level')
    .filter(hasInvalidPattern)
    .map(level => [
      level,
      `Ignoring fencing level '${attribute(level, 'id')}' because its target-pattern is not valid, or too long`,
    ]);

/** Equal for all levels that name their targets in the same way. */
function formatTarget(level: XmlElement): string | undefined {
  const [node, pattern, name, value] = ['target', 'target-pattern', 'target-attribute', 'target-value'].map(
    key => attribute(level, key),
  );
  if (node !== undefined) return `node ${nodeNameKey(node)}`;
  if (pattern !== undefined) return `pattern ${pattern}`;
  return name === undefined || value === undefined ? undefined : `attribute ${name}=${value}`;
}

/** The index 0 stands for all levels of the target. */
export const withoutLevel = (levels: readonly XmlElement[], removed: XmlElement): readonly XmlElement[] =>
  levels.filter(
    level =>
      formatTarget(level) !== formatTarget(removed) || ![0, readIndex(level)].includes(readIndex(removed)),
  );

function matchesTarget(level: XmlElement, target: NodeName, cib: XmlElement | undefined): boolean {
  if (attribute(level, 'target') !== undefined) return false;
  const pattern = attribute(level, 'target-pattern');
  if (pattern !== undefined) return parsePattern(pattern)?.test(target) === true;
  const nodes = cib === undefined ? undefined : sectionOf(cib, 'nodes');
  const entry = nodes?.children.find(child => isSameNodeName(attribute(child, 'uname'), target));
  return childrenNamed(entry ?? NOTHING, 'instance_attributes')
    .flatMap(set => childrenNamed(set, 'nvpair'))
    .some(
      pair =>
        attribute(pair, 'name') === attribute(level, 'target-attribute') &&
        attribute(pair, 'value') === attribute(level, 'target-value'),
    );
}
