import { evaluateRules } from '../../cib/rules/rule.ts';
import { sectionOf } from '../../cib/sections.ts';
import { createRuleContext } from '../../status/configuration/attribute-sets.ts';
import { child, type XmlElement } from '../../xml/element.ts';
import { type Cluster, scheduleRecheck } from '../model/cluster.ts';
import { unpackColocation } from './colocation.ts';
import { unpackLocation } from './location.ts';
import { unpackOrdering } from './ordering.ts';
import { unpackTicket } from './tickets.ts';

/** Reads location, ordering, colocation and ticket constraints. */
export function unpackConstraints(cluster: Cluster): void {
  for (const xml of sectionOf(cluster.status.cib, 'constraints')?.children ?? []) {
    if (xml.name === 'rsc_order') unpackOrdering(cluster, xml);
    else if (xml.name === 'rsc_colocation') unpackColocation(cluster, xml);
    else if (xml.name === 'rsc_location' && isInLifetime(cluster, xml)) unpackLocation(cluster, xml);
    else if (xml.name === 'rsc_ticket') unpackTicket(cluster, xml);
  }
}

/** Schemas before 4.0: a location constraint with a `lifetime` only applies while one of its rules is satisfied. */
function isInLifetime(cluster: Cluster, xml: XmlElement): boolean {
  const lifetime = child(xml, 'lifetime');
  if (lifetime === undefined) return true;
  const { rules } = cluster.status;
  const { status, nextChange } = evaluateRules(lifetime, createRuleContext(rules, {}), rules.ids);
  if (nextChange !== undefined) scheduleRecheck(cluster, nextChange);
  return status === 'satisfied';
}
