/** Reads the cluster options of a CIB. Their aliases, types and defaults are those of the registry. */
import { type Duration, milliseconds } from '../base/time.ts';
import { isTrue } from '../model/boolean.ts';
import { parseInterval } from '../model/interval.ts';
import { type ClusterOptionName, findOption, readOption } from '../model/options/registry.ts';
import type { XmlElement } from '../xml/element.ts';
import { idIndexOf } from './id-index.ts';
import { unpackNvpairs } from './nvpairs.ts';
import type { RuleContext } from './rules/context.ts';
import { sectionOf } from './sections.ts';

/** The set that the tools write. It wins over all other sets. */
export const BOOTSTRAP_SET = 'cib-bootstrap-options';

/** A missing or invalid value reads as the default. */
export interface ClusterOptionReader {
  /** A choice is in lower case. */
  readonly text: (name: ClusterOptionName) => string | undefined;
  readonly flag: (name: ClusterOptionName) => boolean;
  readonly duration: (name: ClusterOptionName) => Duration;
  /** A negative number reads as 0. */
  readonly count: (name: ClusterOptionName) => number;
}

export function createOptionReader(values: ReadonlyMap<string, string>): ClusterOptionReader {
  const text = (name: ClusterOptionName): string | undefined => {
    const { value } = readOption('cluster', name, values);
    return findOption('cluster', name)?.type === 'choice' ? value?.toLowerCase() : value;
  };
  return {
    text,
    flag: name => isTrue(text(name)),
    duration: name => parseInterval(text(name) ?? '') ?? milliseconds(0),
    count: name => Math.max(0, Number.parseInt(text(name) ?? '0', 10) || 0),
  };
}

export function readClusterOptions(cib: XmlElement | undefined, context: RuleContext): ClusterOptionReader {
  const { values } = unpackNvpairs(cib && sectionOf(cib, 'crm_config'), {
    setName: 'cluster_property_set',
    context,
    ...(cib && { ids: idIndexOf(cib) }),
    firstSetId: BOOTSTRAP_SET,
  });
  return createOptionReader(values);
}
