/** The DC writes properties of the whole cluster: its DC, its quorum and versions. */
import { sectionOf } from '../../../cib/sections.ts';
import { BUILD, PACEMAKER_VERSION } from '../../../model/version.ts';
import { attribute, child, childrenNamed, element, type XmlElement } from '../../../xml/element.ts';
import { type Turn, writeClusterState } from '../turn.ts';

/** Returns whether anything had to be written. */
export function writeClusterProperties(turn: Turn): boolean {
  const { cib } = turn.state;
  if (cib === undefined) return false;
  return [writeRootAttributes(turn, cib), writeProperties(turn, cib)].includes(true);
}

function writeRootAttributes(turn: Turn, cib: XmlElement): boolean {
  const attributes = { 'have-quorum': turn.state.view.quorate ? '1' : '0', 'dc-uuid': turn.env.node.id };
  if (Object.entries(attributes).every(([name, value]) => attribute(cib, name) === value)) return false;
  writeClusterState(turn, { operation: 'modify', input: element('cib', attributes) });
  return true;
}

const PROPERTY_SET_ID = 'cib-bootstrap-options';

function writeProperties(turn: Turn, cib: XmlElement): boolean {
  const section = sectionOf(cib, 'crm_config');
  const set = section === undefined ? undefined : child(section, 'cluster_property_set', PROPERTY_SET_ID);
  const currentPairs = set === undefined ? [] : childrenNamed(set, 'nvpair');
  const properties = {
    'have-watchdog': String(turn.env.host.watchdogTimeout !== undefined),
    'dc-version': `${PACEMAKER_VERSION} (${BUILD})`,
    'cluster-infrastructure': turn.env.host.clusterInfrastructure,
  };
  const changed = Object.entries(properties).filter(([name, value]) => {
    const pair = currentPairs.find(pair => attribute(pair, 'name') === name);
    return pair === undefined || attribute(pair, 'value') !== value;
  });
  if (changed.length === 0) return false;
  const pairs = changed.map(([name, value]) =>
    element('nvpair', { id: `${PROPERTY_SET_ID}-${name}`, name, value }),
  );
  const input = element('crm_config', {}, [element('cluster_property_set', { id: PROPERTY_SET_ID }, pairs)]);
  writeClusterState(turn, { operation: 'modify', section: 'crm_config', input, allowCreate: true });
  return true;
}
