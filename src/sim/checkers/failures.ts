/** The failures in a CIB, and their configured reactions. */
import { stripInstanceNumber } from '../../core/model/names.ts';
import type { ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { attribute } from '../../core/xml/element.ts';

export interface Failure {
  /** The id of the resource, without an instance number. */
  readonly resource: string;
  readonly node: string;
}

export const listPrimitives = ({ resourceById }: ClusterStatus): readonly ResourceStatus[] =>
  [...new Set(resourceById.values())].filter(({ kind }) => kind === 'primitive');

export const findPrimitive = (status: ClusterStatus, resource: string): ResourceStatus | undefined =>
  listPrimitives(status).find(({ id }) => stripInstanceNumber(id) === stripInstanceNumber(resource));

/** From the operation histories and from the fail counts. */
export function listFailures({ nodes, failures }: ClusterStatus): readonly Failure[] {
  return nodes.flatMap(({ name, attributes }) => {
    const counted = [...attributes.keys()].flatMap(key => /^fail-count-([^#]+)/.exec(key)?.[1] ?? []);
    const recorded = failures.filter(({ node }) => node.name === name).map(({ resource }) => resource);
    const resources = new Set([...counted, ...recorded].map(id => stripInstanceNumber(id)));
    return [...resources].map(resource => ({ resource, node: name }));
  });
}

/** Without those whose repetition has succeeded. */
export const listFailedStops = ({ failures }: ClusterStatus): readonly Failure[] =>
  failures.flatMap(({ resource: id, node, record }) => {
    const resource = stripInstanceNumber(id);
    const isBlocked = node.activeResources.some(
      other => other.flags.blocked && stripInstanceNumber(other.id) === resource,
    );
    return record.operation === 'stop' && isBlocked ? { resource, node: node.name } : [];
  });

const FINAL_REACTIONS = ['block', 'stop', 'standby', 'fence'];

/** The failures that only a person may clear: those with such an `on-fail`. */
export function listFinalFailures(status: ClusterStatus): readonly Failure[] {
  return status.failures
    .filter(({ resource, record: { operation, interval } }) => {
      // A demotion takes `on-fail` from a monitor. A probe takes only its timeout from there.
      const reactions = (findPrimitive(status, resource)?.operations ?? [])
        .filter(
          configured =>
            (configured.name === operation && configured.interval === interval) ||
            (operation === 'demote' && configured.name === 'monitor'),
        )
        .map(({ xml }) => attribute(xml, 'on-fail') ?? '');
      return reactions.some(reaction => FINAL_REACTIONS.includes(reaction));
    })
    .map(({ resource, node }) => ({ resource: stripInstanceNumber(resource), node: node.name }));
}
