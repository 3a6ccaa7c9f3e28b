/** Finds the changes that remove a protection of data. The scheduler's plan does not show this danger. */

import { listNamedPrimaries } from '../../cib/named-primaries.ts';
import type { Place } from '../../cib/note-fields.ts';
import { stripInstanceNumber } from '../../model/names.ts';
import { findBooth } from '../../status/booth.ts';
import type { ResourceStatus } from '../../status/cluster-status.ts';
import { attribute, type XmlElement } from '../../xml/element.ts';
import type { Cluster } from '../model/cluster.ts';
import type { Resource } from '../model/resource.ts';
import { getRootResource, getTopResource, getXmlId } from '../model/tree.ts';
import { listConnectionTests } from './connectivity.ts';
import type { Edit } from './edit.ts';
import { findResource, getPrimitives } from './plan-queries.ts';
import { listDescendants, listRuleAttributes } from './rule-values.ts';

export type DataRisk =
  | { readonly kind: 'storage' | 'primary'; readonly constraint: string; readonly resource: string }
  | { readonly kind: 'connectivity'; readonly constraint: string; readonly attribute: string }
  | { readonly kind: 'outdated-replica' | 'ticket-constraint'; readonly constraint: string }
  | { readonly kind: 'ticket'; readonly ticket: string }
  | { readonly kind: 'confirmation'; readonly node: string }
  | { readonly kind: 'failed-stop'; readonly resource: string; readonly node: string }
  | { readonly kind: 'guessed-order'; readonly order: string }
  | { readonly kind: 'fenced-node'; readonly node: string }
  | { readonly kind: 'stopped-service'; readonly resource: string }
  | { readonly kind: 'fencing' };

/** The others are normal steps of an administrator who knows more than the cluster. */
export const isRemovalOfProtection = (risk: DataRisk | undefined): boolean =>
  risk !== undefined && ('constraint' in risk || risk.kind === 'fencing');

export function findDataRisk(cluster: Cluster, edit: Edit): DataRisk | undefined {
  // booth refuses a ticket that another site has.
  if (edit.kind === 'grant-ticket')
    return findBooth(cluster.status, edit.ticket) ? undefined : { kind: 'ticket', ticket: edit.ticket };
  if (edit.kind === 'confirm-fencing') return { kind: 'confirmation', node: edit.node };
  if (edit.kind === 'end-quorum-wait') return { kind: 'confirmation', node: edit.nodes.join(' or ') };
  if (edit.kind === 'clear-failures' || edit.kind === 'install-software')
    return findCleanupRisk(cluster, edit);
  if (edit.kind === 'set-option') return edit.name === 'fencing-enabled' ? { kind: 'fencing' } : undefined;
  if (edit.kind !== 'delete-constraint') return undefined;
  const { constraint } = edit;
  const xml = cluster.status.rules.ids?.get(constraint);
  if (xml === undefined) return undefined;
  if (xml.name === 'rsc_ticket') return { kind: 'ticket-constraint', constraint };
  if (xml.name === 'rsc_location') return findLocationRisk(cluster, constraint, xml);
  const primitives = listReferenced(cluster, xml).flatMap(getPrimitives);
  const storage = primitives.find(({ status }) => isStorage(status));
  if (storage !== undefined) return { kind: 'storage', constraint, resource: getXmlId(storage) };
  const replica = primitives.find(primitive => getTopResource(primitive).flags.promotable);
  // A clone whose `promotable=true` was forgotten has replicas, too.
  const resource = replica === undefined ? listNamedPrimaries(xml)[0] : getRootResource(replica).id;
  return resource === undefined ? undefined : { kind: 'primary', constraint, resource };
}

/** After the cleanup of a failed stop, the cluster trusts the next probe. */
function findCleanupRisk({ status }: Cluster, { resource, node }: Place): DataRisk | undefined {
  const hasFailedStop = status.failures.some(
    failure =>
      failure.record.operation === 'stop' &&
      failure.node.name === node &&
      stripInstanceNumber(failure.resource) === stripInstanceNumber(resource),
  );
  return hasFailedStop ? { kind: 'failed-stop', resource, node } : undefined;
}

const STORAGE_AGENT =
  /filesystem|lvm|drbd|iscsi|raid|zfs|sfex|persist|crypt|nfs|exportfs|nvmet|controld|o2cb|rbd|ceph|gluster|disk|volume|^ebs|-pd-|\.mount$/i;

export const isStorage = ({ agent, flags }: ResourceStatus): boolean =>
  !flags.fenceDevice && STORAGE_AGENT.test(agent?.type ?? '');

/** The resources that a colocation or an order names: directly, in sets, or by a tag or template. */
function listReferenced(cluster: Cluster, constraint: XmlElement): readonly Resource[] {
  const { tags, templates, rules } = cluster.status;
  const references = listDescendants(constraint, rules.ids).filter(({ name }) => name === 'resource_ref');
  return [
    ...['rsc', 'with-rsc', 'first', 'then'].flatMap(name => attribute(constraint, name) ?? []),
    ...references.flatMap(reference => attribute(reference, 'id') ?? []),
  ]
    .flatMap(id => tags.get(id) ?? templates.get(id) ?? id)
    .flatMap(id => findResource(cluster, id) ?? []);
}

function findLocationRisk(cluster: Cluster, constraint: string, xml: XmlElement): DataRisk | undefined {
  // The handler of DRBD creates this constraint while the other replicas lack the newest data.
  if (constraint.startsWith('drbd-fence-by-')) return { kind: 'outdated-replica', constraint };
  const monitored = listConnectionTests(cluster, undefined).map(test => test.attribute);
  const name = listRuleAttributes(xml, cluster.status.rules.ids).find(
    name => /^(?:ping|ethmonitor)/.test(name) || monitored.includes(name),
  );
  return name === undefined ? undefined : { kind: 'connectivity', constraint, attribute: name };
}
