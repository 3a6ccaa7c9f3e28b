/** The DC writes properties of the whole cluster: its DC, its quorum, its name and versions. */
import { BOOTSTRAP_SET } from '../../../cib/cluster-options.ts';
import { sectionOf } from '../../../cib/sections.ts';
import { BUILD, FEATURE_SET, PACEMAKER_VERSION } from '../../../model/version.ts';
import {
  attribute,
  childrenNamed,
  element,
  idOf,
  withAttribute,
  type XmlElement,
} from '../../../xml/element.ts';
import { type Turn, writeClusterState } from '../turn.ts';

export function writeRootAttributes(turn: Turn, cib: XmlElement): void {
  const attributes = {
    'have-quorum': turn.state.view.quorate ? '1' : '0',
    'dc-uuid': turn.env.node.id,
    // An older Pacemaker refuses a CIB with a higher feature set, and an adopted cluster must be able to go back.
    crm_feature_set: attribute(cib, 'crm_feature_set') ?? FEATURE_SET,
  };
  if (Object.entries(attributes).some(([name, value]) => attribute(cib, name) !== value))
    writeClusterState(turn, { operation: 'modify', input: element('cib', attributes) });
}

/** A property is corrected in each set that has it, and is otherwise added to the set of the tools. */
export function writeClusterProperties(turn: Turn, cib: XmlElement): void {
  const sets = childrenNamed(sectionOf(cib, 'crm_config') ?? element('crm_config'), 'cluster_property_set');
  const names = new Set(sets.flatMap(listPairs).map(pair => attribute(pair, 'name')));
  const { watchdogTimeout, clusterInfrastructure, clusterName } = turn.env.host;
  const properties = new Map([
    ['have-watchdog', String(watchdogTimeout !== undefined)],
    ['dc-version', `${PACEMAKER_VERSION} (${BUILD})`],
    ['cluster-infrastructure', clusterInfrastructure],
  ]);

  // An administrator can give the cluster another name than Corosync has.
  if (clusterName !== undefined && !names.has('cluster-name')) properties.set('cluster-name', clusterName);

  const added = [...properties]
    .filter(([name]) => !names.has(name))
    .map(([name, value]) => element('nvpair', { id: `${BOOTSTRAP_SET}-${name}`, name, value }));

  // One set at a time, since the set of the tools (`BOOTSTRAP_SET`) can be in the list twice. The DC calls this function again
  // after the write, until no set differs.
  const changed = [
    ...sets.map(set => createSet(idOf(set), listCorrections(set, properties))),
    createSet(BOOTSTRAP_SET, added),
  ].find(({ children }) => children.length > 0);
  if (changed === undefined) return;

  const input = element('crm_config', {}, [changed]);
  writeClusterState(turn, { operation: 'modify', section: 'crm_config', input, allowCreate: true });
}

const listPairs = (set: XmlElement): readonly XmlElement[] => childrenNamed(set, 'nvpair');

const createSet = (id: string | undefined, pairs: readonly XmlElement[]): XmlElement =>
  element('cluster_property_set', { id }, pairs);

const listCorrections = (set: XmlElement, properties: ReadonlyMap<string, string>): readonly XmlElement[] =>
  listPairs(set).flatMap(pair => {
    const value = properties.get(attribute(pair, 'name') ?? '');
    return value === undefined || value === attribute(pair, 'value')
      ? []
      : withAttribute(pair, 'value', value);
  });
