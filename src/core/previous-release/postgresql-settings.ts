/** The settings of PostgreSQL beside an agent of 0.8.0. */
import { sectionOf } from '../cib/sections.ts';
import { AGENT } from '../postgresql/attributes.ts';
import { readClusterSettings } from '../postgresql/cluster-settings.ts';
import { attribute, childrenNamed, idOf, type XmlElement } from '../xml/element.ts';

/**
 * A line with a default of PostgreSQL. After a downgrade, the agent of 0.8.0 finds it in the settings of a primary, and writes them
 * again. Otherwise the logical slots would go on waiting for physical ones that no standby uses any more.
 */
export const REWRITE_TRIGGER = "wal_recycle = 'on'\n";

const listServers = (cib: XmlElement): readonly XmlElement[] =>
  childrenNamed(sectionOf(cib, 'resources') ?? cib, 'clone')
    .flatMap(clone => childrenNamed(clone, 'primitive'))
    .filter(primitive => attribute(primitive, 'type') === AGENT.type);

/** The databases that get a new value of a setting. */
export function listIgnoredSettings(before: XmlElement, after: XmlElement) {
  return listServers(after).flatMap(server => {
    const former = listServers(before).find(other => idOf(other) === idOf(server));
    const formerSettings = former === undefined ? {} : readClusterSettings(former);
    const hasNewValue = Object.entries(readClusterSettings(server)).some(
      ([name, value]) => formerSettings[name] !== value,
    );
    return hasNewValue
      ? { object: idOf(server) ?? '', mistake: 'would ignore these settings of PostgreSQL' }
      : [];
  });
}
