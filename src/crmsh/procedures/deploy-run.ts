/** Performs the actions of a deployment. `planning/procedures/deploy/steps.ts` decides. */

import { type ProcedureClient, performWrite } from '../../client/procedure.ts';
import { type RunResult, runSteps } from '../../client/procedure-runner.ts';
import { findReachablePorts, verifyReachablePorts } from '../../client/reachable-ports.ts';
import { unreachable } from '../../core/base/assert.ts';
import { nodeName, resourceId } from '../../core/model/names.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { takeCensus } from '../../planning/procedures/census.ts';
import { listServices } from '../../planning/procedures/copies.ts';
import { type ActionResult, OK } from '../../planning/procedures/decision.ts';
import { formatDeployAdvice, giveDeploymentBack } from '../../planning/procedures/deploy/give-back.ts';
import { decideDeployment } from '../../planning/procedures/deploy/steps.ts';
import { isPartOf, type Subject } from '../../planning/procedures/deploy/subject.ts';
import type { DeployAction, DeployGoal } from '../../planning/procedures/deploy/turn.ts';
import { listTiedAddresses, type ReachablePorts } from '../../planning/procedures/reachability.ts';
import { toUnitName } from '../../system/systemd/unit-name.ts';
import type { RollHosts } from './roll-hosts.ts';

interface Setting {
  readonly client: ProcedureClient;
  readonly hosts: RollHosts;
  /** The cluster at the start of this process. */
  readonly input: ScheduleInput;
  readonly subject: Subject;
}

export async function runDeployment(setting: Setting, goal: DeployGoal): Promise<RunResult> {
  const { client, input, subject } = setting;
  const status = readClusterStatus(input);
  const census = takeCensus(listServices(status).filter(({ id }) => isPartOf(status, subject, id)));

  const movers = subject.kind === 'single' ? [subject.id] : subject.addresses;
  // The constraints of the deployment decide on a way back, so no switchover is advised.
  const addresses = movers
    .flatMap(id => listTiedAddresses(status, id))
    .map(address => ({ ...address, isHeld: true }));
  const reachable = await findReachablePorts(client, addresses);

  return runSteps<ScheduleInput, DeployAction>(
    client,
    {
      observe: client.readInput,
      decide: (present, past) => decideDeployment(present, goal, past),
      perform: action => perform(setting, { ...goal, reachable }, action),
      giveBack: (present, past) => giveDeploymentBack(present, { ...goal, census }, past),
      advice: `the deployment is unfinished, and its constraints may stay. ${formatDeployAdvice(subject.id)}`,
    },
    goal,
  );
}

/** The class `service` can also mean an init script, whose start by the cluster would not lift the refusal. */
const listUnits = ({ primitives }: Subject): readonly string[] => [
  ...new Set(
    primitives.flatMap(({ agent }) => (agent?.standard === 'systemd' ? toUnitName(agent.type) : [])),
  ),
];

async function perform(
  { client, hosts, subject }: Setting,
  goal: DeployGoal & { readonly reachable: readonly ReachablePorts[] },
  action: DeployAction,
): Promise<ActionResult> {
  switch (action.kind) {
    case 'write':
    case 'finish':
      return performWrite(client, action);
    case 'command':
      return hosts.runCommand(action.node, { ...goal, units: listUnits(subject) }, line =>
        client.report(`    | ${line}`),
      );
    case 'cleanup':
      return cleanUp(client, action);
    case 'connect': {
      const { outcome, lines } = await verifyReachablePorts(client, goal.reachable);
      if (outcome !== 'done') return { kind: 'failed', lines };
      for (const line of lines) client.report(line);
      return OK;
    }
    default:
      return unreachable(action);
  }
}

async function cleanUp(
  client: ProcedureClient,
  { node, resources }: DeployAction & { kind: 'cleanup' },
): Promise<ActionResult> {
  for (const resource of resources) {
    const scope = { resource: resourceId(resource), node: nodeName(node), failuresOnly: true };
    const reply = await client.request({ kind: 'controller', operation: 'refresh', ...scope });
    if (!reply.ok)
      return { kind: 'failed', lines: [`cannot clean up ${resource} on ${node}: ${reply.message}`] };
  }
  return OK;
}
