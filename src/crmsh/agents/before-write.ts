/** The findings of the hosts and the agents for a change of the shell. */

import { type InspectionClient, inspectChange } from '../../client/inspections.ts';
import type { ResourceStatus } from '../../core/status/cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { listInspections } from '../../planning/agents/candidates.ts';
import { type AgentChanges, listAgentChanges } from '../../planning/agents/changed-agents.ts';
import { NO_TESTS } from '../../planning/agents/host-tests.ts';
import { listStopTests } from '../../planning/agents/short-stops.ts';
import type { Finding } from '../../planning/risks/finding.ts';
import { hostTime } from '../../system/clock.ts';
import type { Session } from '../session/session.ts';
import { createInspectionClient } from './inspect-hosts.ts';

interface Change {
  readonly before: XmlElement;
  readonly after: XmlElement;
  /** If present, the hosts look only for the harms of the new resources that it selects. */
  readonly isInspected?: (resource: ResourceStatus) => boolean;
}

/** No node answers for a file, so this host stands in. It need not be one of the nodes, so it judges no new resource. */
function inspectFile(
  { inspectBySsh: _, ...client }: InspectionClient,
  changes: AgentChanges,
): Promise<readonly Finding[]> {
  const tests = changes.tests.flatMap(entry => {
    const validations = entry.tests.validations.filter(({ formerCall }) => formerCall !== undefined);
    return validations.length === 0 ? [] : { ...entry, tests: { ...NO_TESTS, validations } };
  });
  const request = async () =>
    ({ ok: false, refusal: 'unsupported', message: 'a file has no hosts' }) as const;
  return inspectChange({ ...client, request }, { ...changes, inspections: [], tests });
}

function selectChanges({ options }: Session, { before, after, isInspected }: Change): AgentChanges {
  const input = { cib: before, ...hostTime() };
  if (isInspected !== undefined)
    return {
      primitives: [],
      stops: [],
      tests: [],
      alerts: [],
      inspections: listInspections(input, after, isInspected),
    };

  // The setting spares the agents. It can come from an old crm.conf, so it must not hide a harm.
  const changes = listAgentChanges(input, after);
  if (options.checkFrequency !== 'never') return changes;

  const stops = changes.stops.filter(({ isTyped }) => !isTyped);
  const tests = { ...NO_TESTS, ...listStopTests(stops) };
  return {
    ...changes,
    stops,
    tests: stops.length === 0 ? [] : changes.tests.map(node => ({ ...node, tests })),
  };
}

/** Prints nothing. */
export async function listHostFindings(session: Session, change: Change): Promise<readonly Finding[]> {
  // The copy for `--plan` runs no programs.
  if (session.options.plan) return [];

  const client = createInspectionClient(session, change.after);
  const changes = selectChanges(session, change);
  return session.usesCibFile ? inspectFile(client, changes) : inspectChange(client, changes);
}
