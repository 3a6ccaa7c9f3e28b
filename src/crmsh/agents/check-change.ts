/** Looks at the hosts before the shell adds a primitive, or gives one another agent or other parameters. */

import { isDeepStrictEqual } from 'node:util';
import { isExpectedFailure } from '../../core/base/failure.ts';
import { PASSED } from '../../core/cib/node-checks.ts';
import { compareFacts, describeObstacle } from '../../core/health/host-facts.ts';
import { listHostNodes } from '../../core/health/node-checks.ts';
import { findNodeByName } from '../../core/model/names.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { examineAgent, testAgent } from '../../node-check/agent-programs.ts';
import type { CheckTarget } from '../../node-check/check-node.ts';
import { LOGIN_SECONDS, observeServices } from '../../node-check/check-services.ts';
import { Inquiry } from '../../node-check/inquiry.ts';
import { listServices, listStorageFolders } from '../../node-check/services.ts';
import { readUnits } from '../../node-check/units.ts';
import type { ChangedPrimitive } from '../../planning/agents/changed-agents.ts';
import { createFinding, type Finding } from '../../planning/risks/finding.ts';
import { hostTime } from '../../system/clock.ts';
import { selectHosts } from '../hosts/cluster-hosts.ts';
import { findRemoteHosts, printFindings } from '../hosts/node-hosts.ts';
import type { Session } from '../session/session.ts';

/** Prints the warnings that are not among the `harms`, and returns the agents whose probe would fail. A cluster needs no ssh, so a silent host gets neither. */
export async function checkChangedServices(
  session: Session,
  cib: XmlElement,
  all: readonly ChangedPrimitive[],
  harms: readonly Finding[],
): Promise<readonly Finding[]> {
  const changes = all.filter(
    ({ primitive, old }) =>
      !isDeepStrictEqual([primitive.agent, primitive.values], [old?.agent, old?.values]),
  );
  if (changes.length === 0 || session.usesCibFile) return [];
  const status = readClusterStatus({ cib, ...hostTime() });
  const nodes = listHostNodes(status).filter(({ online }) => online);
  const members = nodes.length === 0 ? [] : await selectHosts(session, []);
  if (isExpectedFailure(members)) return [];
  const hosts = [...members, ...(await findRemoteHosts(session, status))];
  const trials = await Promise.all(
    nodes.flatMap(node => {
      const host = findNodeByName(hosts, node.name);
      return host === undefined ? [] : tryOnHost(session, { status, node, host }, changes);
    }),
  );
  return [...Map.groupBy(trials.flat(), ({ service }) => service.id)].flatMap(([id, same]) =>
    judgeTrials(session, id, same, harms),
  );
}

async function tryOnHost(
  session: Session,
  { status, node, host }: CheckTarget,
  changes: readonly ChangedPrimitive[],
) {
  const hasNewAgent = new Map(
    changes.map(({ primitive, old }) => [primitive.id, !isDeepStrictEqual(primitive.agent, old?.agent)]),
  );
  const services = listServices(status, node).filter(({ id }) => hasNewAgent.has(id));
  const inquiry = new Inquiry(session, host, {
    storage: listStorageFolders(status, node),
    loginSeconds: LOGIN_SECONDS,
  });
  const units = await readUnits(inquiry, services);
  if (inquiry.failures.size > 0) return [];
  const observation = await observeServices(session, host, services, units);
  if (observation.failure !== undefined) return [];
  return Promise.all(
    services.map(async service => {
      const state = hasNewAgent.get(service.id) ? await examineAgent(inquiry, service.agent) : undefined;
      const [test] = state === undefined ? [] : await testAgent(inquiry, service.agent, state);
      return { ...observation.select(service), node, service, state, outcome: test?.value };
    }),
  );
}

type Trial = Awaited<ReturnType<typeof tryOnHost>>[number];

function judgeTrials(
  session: Session,
  id: string,
  trials: readonly Trial[],
  harms: readonly Finding[],
): readonly Finding[] {
  const toChecked = ({ node, facts }: Trial) => ({ name: node.name, facts, check: { time: 0 } });
  const model = trials.find(({ facts }) => facts.length > 0);
  const worksElsewhere = trials.some(({ outcome }) => outcome === PASSED);
  const risks: Finding[] = [];
  const lines = trials.flatMap(trial => {
    const { node, service, state, outcome } = trial;
    const findings = [
      ...trial.findings,
      ...(model === undefined ? [] : compareFacts(id, toChecked(trial), toChecked(model))),
    ];
    const failedTest = worksElsewhere && outcome !== PASSED ? outcome : undefined;
    const reason = state !== undefined && 'reason' in state ? state.reason : failedTest;
    // The probe of a fence device does not run its agent.
    const isHarmless = state?.kind === 'missing' || service.resource.flags.fenceDevice;
    if (reason !== undefined && !isHarmless) {
      const message = `${id} may fail its probe and its stop on ${node.name}, which gets that node fenced: ${reason}`;
      risks.push(createFinding('broken-agent', { object: id, message }));
    } else if (reason !== undefined && service.mayRunHere) findings.push(describeObstacle(id, reason));
    return findings.map(finding => ({ ...finding, node, resource: id }));
  });
  printFindings(
    session,
    lines.filter(({ text }) => !harms.some(({ message }) => message.endsWith(text))),
  );
  return risks;
}
