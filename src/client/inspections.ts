/** Lets each node inspect a change, through the cluster. So the page gets the same findings as the shell, and neither needs ssh. */

import { type Failure, failWith, isExpectedFailure } from '../core/base/failure.ts';
import type { ClientReply, ClientRequest } from '../core/messages/client.ts';
import { type FoundHarm, type Job, type Report, splitJob } from '../core/messages/inspection.ts';
import { decodeTaskAnswer } from '../core/messages/node-tasks.ts';
import { dropCommonData } from '../core/model/galera.ts';
import { isHostHarm } from '../core/model/harms.ts';
import { nodeName } from '../core/model/names.ts';
import type { Inspection } from '../planning/agents/candidates.ts';
import type { AgentChanges } from '../planning/agents/changed-agents.ts';
import { NO_TESTS, type NodeTests } from '../planning/agents/host-tests.ts';
import { listStopTests } from '../planning/agents/short-stops.ts';
import { judgeTests, mergeLines, type TestedHost } from '../planning/agents/test-findings.ts';
import { type Cause, createFinding, type Finding } from '../planning/risks/finding.ts';

export interface InspectionClient {
  readonly request: (request: ClientRequest) => Promise<ClientReply>;
  readonly sleep: (milliseconds: number) => Promise<void>;
  /** Whether this host has the program. */
  readonly isProgram: (path: string) => boolean | Promise<boolean>;
  /** For a node that the cluster cannot ask. Returns nothing if its host is unknown. */
  readonly inspectBySsh?: (node: string, job: Job) => Promise<Report | Failure | undefined>;
  /** For the tests that no node has performed. */
  readonly inspectThisHost?: (job: Job) => Promise<Report | Failure>;
}

/** A node performs one inspection at a time. */
const MAX_WAITS = 200;
const WAIT_MS = 300;

/** A user with the right to one group gets an empty report: that user may add its members, and may not inspect hosts. The write itself decides on that right. */
async function requestInspection(
  client: InspectionClient,
  node: string,
  job: Pick<Job, 'candidates'> & Partial<Job>,
): Promise<Report | Failure> {
  const request = { kind: 'inspect', node: nodeName(node), ...job } as const;
  let reply = await client.request(request);
  for (let count = 0; count < MAX_WAITS && !reply.ok && reply.refusal === 'exists'; count += 1) {
    await client.sleep(WAIT_MS);
    reply = await client.request(request);
  }

  // Until its restart after an upgrade, the local `pacemakerd` refuses the questions.
  if (!reply.ok && reply.refusal === 'invalid' && job.questions !== undefined)
    return requestInspection(client, node, { candidates: job.candidates });

  if (!reply.ok) return reply.refusal === 'denied' ? { harms: [] } : failWith(reply.message);
  const answer = reply.output && decodeTaskAnswer(reply.output);
  return answer?.kind === 'inspected' ? answer : failWith('its answer has no result');
}

/** Ends at the first part without a report. */
async function runInParts<Gap extends Failure | undefined>(
  job: Job,
  run: (part: Job) => Promise<Report | Gap>,
): Promise<readonly Report[] | Gap> {
  const reports: Report[] = [];
  for (const part of splitJob(job)) {
    const report = await run(part);
    if (report === undefined || isExpectedFailure(report)) return report as Gap;
    reports.push(report as Report);
  }
  return reports;
}

/** Returns nothing if neither the cluster nor ssh can ask the node. */
async function inspectNode(
  client: InspectionClient,
  { node, isRemote, isDown, candidates, questions }: Inspection,
): Promise<readonly Report[] | Failure | undefined> {
  const job = { candidates, questions };
  const reports =
    isRemote || isDown ? undefined : await runInParts(job, part => requestInspection(client, node, part));
  if (Array.isArray(reports)) return reports;

  const bySsh = await runInParts(job, async part => client.inspectBySsh?.(node, part));
  return Array.isArray(bySsh) ? bySsh : reports;
}

type NodeHarm = Omit<FoundHarm, 'cause'> & { readonly node: string; readonly cause: string };

const toCause = (cause: string): Cause =>
  isHostHarm(cause) || cause === 'silent-host' ? cause : 'host-harm';

function listHarms(
  { node, isDown, candidates }: Inspection,
  reports: readonly Report[] | Failure | undefined,
): readonly NodeHarm[] {
  if (reports !== undefined && !isExpectedFailure(reports))
    return reports.flatMap(({ harms }) => harms).map(({ cause = '', ...harm }) => ({ ...harm, node, cause }));

  // The silent host may be the one whose boot would start a second copy.
  const resource = candidates[0]?.id;
  if (resource === undefined) return [];
  const refuse = (text: string) => [{ node, resource, text, cause: 'silent-host' } as const];
  if (isDown) return refuse(`it is offline, and its boot may mount the disk of ${resource}; start it first`);

  // The daemon of a remote node performs no inspection, and ssh need not reach its host.
  if (reports === undefined) return [];
  const remedy = 'repeat the command when "crm cluster health" finds that node well';
  return refuse(`the check for ${resource} has no result (${reports.message}); ${remedy}`);
}

/** The other nodes also get an answer from the node that has the address. That node has named the better remedy. */
function dropAnswersOfNodes(harms: readonly NodeHarm[]): readonly NodeHarm[] {
  const onNodes = harms.filter(({ cause }) => cause === 'host-address').map(({ resource }) => resource);
  return harms.filter(({ cause, resource }) => cause !== 'foreign-address' || !onNodes.includes(resource));
}

const listTested = (node: string, reports: readonly Report[] | Failure | undefined): readonly TestedHost[] =>
  reports === undefined || isExpectedFailure(reports)
    ? []
    : reports.flatMap(({ tests }) => (tests === undefined ? [] : { node, ...tests }));

/** One inspection for each node, with its candidates and its tests. */
function joinTests(inspections: readonly Inspection[], all: readonly NodeTests[]): readonly Inspection[] {
  const byNode = new Map(inspections.map(inspection => [inspection.node, inspection]));
  for (const { node, isRemote, tests } of all) {
    const inspection = byNode.get(node) ?? { node, isRemote, isDown: false, candidates: [], questions: {} };
    byNode.set(node, { ...inspection, questions: { ...inspection.questions, tests } });
  }
  return [...byNode.values()];
}

/** The results of the nodes. This host stands in for the units that none of them has, and for the validations of the silent ones. */
async function inspectNodes(client: InspectionClient, changes: AgentChanges) {
  const answers = await Promise.all(
    joinTests(changes.inspections, changes.tests).map(async inspection => ({
      inspection,
      reports: await inspectNode(client, inspection),
    })),
  );
  const hosts = answers.flatMap(({ inspection, reports }) => listTested(inspection.node, reports));

  const isPortable = (id: string): boolean =>
    changes.primitives.some(
      ({ primitive, firstStart }) => primitive.id === id && firstStart?.isPortable !== false,
    );
  const validations = answers
    .flatMap(({ inspection, reports }) =>
      Array.isArray(reports) ? [] : (inspection.questions.tests?.validations ?? []),
    )
    .filter(({ id }) => isPortable(id));
  const stopTests = listStopTests(answers.some(({ reports }) => Array.isArray(reports)) ? [] : changes.stops);
  const job = { candidates: [], questions: { tests: { ...NO_TESTS, ...stopTests, validations } } };
  const ofThisHost = await runInParts(job, async part => client.inspectThisHost?.(part));

  const harms = answers.flatMap(({ inspection, reports }) => listHarms(inspection, reports));
  return {
    harms: dropCommonData(dropAnswersOfNodes(harms)),
    hosts: [...hosts, ...listTested('this host', ofThisHost).map(host => ({ ...host, isStandIn: true }))],
  };
}

/** All findings of the hosts and the agents. A change that needs neither sends no request. */
export async function inspectChange(
  client: InspectionClient,
  changes: AgentChanges,
): Promise<readonly Finding[]> {
  const { harms, hosts } = await inspectNodes(client, changes);

  const arePrograms = await Promise.all(changes.alerts.map(({ path }) => client.isProgram(path)));
  const missingAlerts = changes.alerts.filter((_, i) => !arePrograms[i]);
  return [
    ...mergeLines(harms).map(({ cause, resource, nodes, text }) =>
      createFinding(toCause(cause), { object: resource, message: `${nodes}: ${text}` }),
    ),
    ...judgeTests(changes, hosts),
    ...missingAlerts.map(({ id, path }) =>
      createFinding('doubtful-setting', {
        object: id,
        message: `the alert agent ${path} is not an executable file on this host`,
      }),
    ),
  ];
}

/** The results of tests outside a change. Nothing if the node has not answered. */
export async function requestTests(
  client: InspectionClient,
  { node, isRemote, tests }: NodeTests,
): Promise<readonly TestedHost[] | undefined> {
  const reports = await inspectNode(client, {
    node,
    isRemote,
    isDown: false,
    candidates: [],
    questions: { tests },
  });
  return Array.isArray(reports) ? listTested(node, reports) : undefined;
}
