/** The limits of units on the hosts, from which a new unit gets its timeouts. */

import { requestTests } from '../../client/inspections.ts';
import { isExpectedFailure } from '../../core/base/failure.ts';
import type { Draft } from '../../core/crm-language/draft.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { listTestingNodes, NO_TESTS, type NodeTests } from '../../planning/agents/host-tests.ts';
import type { HostLimits } from '../../planning/agents/short-stops.ts';
import { listLimits } from '../../planning/agents/test-findings.ts';
import { hostTime } from '../../system/clock.ts';
import type { Session } from '../session/session.ts';
import { createInspectionClient } from './inspect-hosts.ts';

/** So that a script waits only once for a silent host. The next draft asks all of them again. */
const nodesByDraft = new WeakMap<Draft, Set<NodeTests>>();

export async function requestUnitLimits(
  session: Session,
  draft: Draft,
  unit: string,
): Promise<readonly HostLimits[]> {
  const nodes = nodesByDraft.getOrInsertComputed(
    draft,
    () =>
      new Set(
        session.editsOffline
          ? []
          : listTestingNodes(readClusterStatus({ cib: draft.original, ...hostTime() })),
      ),
  );
  // The copy for `--plan` runs no programs, but its plan must have the timeouts of the real change.
  const client = createInspectionClient(session.original ?? session, draft.original);
  const tests = { ...NO_TESTS, units: [unit] };

  const answers = [...nodes].map(async node => {
    const hosts = await requestTests(client, { ...node, tests });
    if (hosts === undefined) nodes.delete(node);
    return hosts ?? [];
  });
  const limits = listLimits((await Promise.all(answers)).flat(), unit);
  if (limits.length > 0) return limits;

  const report = await client.inspectThisHost?.({ candidates: [], questions: { tests } });
  const results = report === undefined || isExpectedFailure(report) ? undefined : report.tests;
  return results === undefined ? [] : listLimits([{ node: 'this host', ...results }], unit);
}
