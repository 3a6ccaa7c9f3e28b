/** The changes for which a timeout is unfit that a primitive has got from its agent, and not from a person. */

import { formatList } from '../../core/base/text.ts';
import { isAdvised } from '../../core/crm-language/advised-values.ts';
import { listServices } from '../../core/health/settings.ts';
import { getPrimitiveId, indexResources, listTies, traceDependents } from '../../core/health/ties.ts';
import { parseIntervalOrZero } from '../../core/model/interval.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { findDefaultTimeout } from '../../core/status/operation-timeouts.ts';
import { attribute } from '../../core/xml/element.ts';
import { type Comparison, listNew } from './comparison.ts';
import { createFinding, type Finding } from './finding.ts';

export const listUnfitTimeouts = (comparison: Comparison): readonly Finding[] => [
  ...listNew(comparison, listSlowHandovers),
  ...listNew(comparison, listHiddenDefaults),
];

/** The owner of a slow service raises `op_defaults`, and does not know that the service has a timeout of its own. */
function listHiddenDefaults(status: ClusterStatus): readonly Finding[] {
  if (status.operationDefaults === undefined) return [];

  return listServices(status).flatMap(([id, service]): readonly Finding[] => {
    const hidden = service.operations.flatMap(operation => {
      if (!isAdvised(operation.xml, 'timeout')) return [];
      const [own, general] = [
        attribute(operation.xml, 'timeout'),
        findDefaultTimeout(status, service, operation),
      ];
      const path = operation.interval > 0 ? `monitor${attribute(operation.xml, 'interval')}` : operation.name;
      return parseIntervalOrZero(general) > parseIntervalOrZero(own)
        ? { name: operation.name, path, own, general }
        : [];
    });

    // Only a stop that times out gets the node fenced.
    const example = hidden.find(({ name }) => name === 'stop') ?? hidden[0];
    if (example === undefined) return [];

    const timeouts = formatList([...new Set(hidden.map(({ name, own }) => `${name} ${own}`))]);
    const command = `crm configure set ${id}.${example.path}.timeout ${example.general}`;
    const message = `the longer timeout of op_defaults does not apply to ${id}, which has got its own from its agent (${timeouts}); raise each, as in "${command}"`;
    return [createFinding('hidden-default', { object: id, message })];
  });
}

/**
 * booth grants a lost ticket to the other site after a fixed time, and does not wait for the stop here. Only the administrator knows that
 * time. With an advised 100 s and an `acquire-after` of 60 s, both sites would run the service for 40 s.
 */
function listSlowHandovers(status: ClusterStatus): readonly Finding[] {
  const { tickets = [], others = [] } = Object.groupBy(listTies(status), ({ kind }) =>
    kind === 'ticket' ? 'tickets' : 'others',
  );
  const waiting = tickets.filter(({ source }) =>
    /^(?:stop|demote)$/.test(attribute(source, 'loss-policy') ?? 'stop'),
  );
  const trace = traceDependents(others);

  return [...Map.groupBy(waiting, ({ required }) => required)].flatMap(([ticket, ties]) => {
    const ids = new Set([...trace(ties.map(({ dependent }) => dependent))].map(getPrimitiveId));
    return [...ids].flatMap(id => refuseAdvisedStop(status, id, ticket));
  });
}

function refuseAdvisedStop(status: ClusterStatus, id: string, ticket: string): readonly Finding[] {
  const resource = indexResources(status).get(id);
  const hasPrimary = [resource?.parent, resource?.parent?.parent].some(parent => parent?.flags.promotable);
  const names = hasPrimary ? ['demote', 'stop'] : ['stop'];

  return (resource?.operations ?? [])
    .filter(({ name, xml }) => names.includes(name) && isAdvised(xml, 'timeout'))
    .map(({ name, xml }) =>
      createFinding('slow-handover', {
        object: id,
        message:
          `${id} could run at two sites: after the loss of ticket ${ticket}, its ${name} may take the advised ${attribute(xml, 'timeout')}, and booth does not wait for that. ` +
          `Type a timeout within booth's acquire-after, as in "crm configure set ${id}.${name}.timeout 30s", or use loss-policy=fence`,
      }),
    );
}
