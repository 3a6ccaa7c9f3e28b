/** The checks of the shell's `configure primitive` for a change of the page or the API, with the agents on this host. */

import { parseXml } from '../core/xml/parse.ts';
import {
  type AgentChanges,
  type ChangedPrimitive,
  createRejection,
  describeMissingAlertAgent,
  selectValidations,
} from '../planning/agents/changed-agents.ts';
import { findMetadataProblems, formatAgent, suggestName } from '../planning/agents/metadata-checks.ts';
import type { Primitive } from '../planning/agents/primitives.ts';
import { judgeStop, type UnitStop } from '../planning/agents/short-stops.ts';
import type { ChangeProblem } from '../planning/change.ts';
import type { Plan } from '../planning/plan.ts';
import { createFinding, type Finding } from '../planning/risks/finding.ts';
import type { Agents } from './services.ts';

/** An agent can execute its parameters, so the user needs the permission to configure any resource. */
export async function checkAgents(
  agents: Agents,
  { primitives, stops, alerts }: AgentChanges,
  localNode?: string,
): Promise<{ readonly risks: readonly Finding[] } & Pick<Plan, 'warnings'>> {
  const arePrograms = await Promise.all(alerts.map(({ path }) => agents.isProgram(path)));
  const problems: ChangeProblem[] = alerts
    .filter((_, i) => !arePrograms[i])
    .map(({ id, path }) => ({ object: id, message: describeMissingAlertAgent(path) }));
  const checks = new Map<string, Check>();
  const getCheck = async ({ agent }: Primitive): Promise<Check> => {
    const name = formatAgent(agent);
    const check = checks.get(name) ?? (await createCheck(agents, name));
    checks.set(name, check);
    return check;
  };
  const outages: Finding[] = [];
  for (const { primitive, old, isActive } of primitives) {
    const { id: object } = primitive;
    const known = old === undefined ? [] : (await getCheck(old)).describe(old);
    const { isMissing, describe } = await getCheck(primitive);
    for (const message of describe(primitive).filter(text => !known.includes(text))) {
      if (isMissing && isActive)
        outages.push(
          createFinding('broken-agent', {
            object,
            message: `${object} is running, and stays down: ${message}`,
          }),
        );
      else problems.push({ object, message });
    }
  }

  const installed = primitives.length === 0 ? [] : await agents.list();
  const testable = primitives.filter(
    ({ primitive, firstStart }) =>
      firstStart?.isPortable !== false && installed.includes(formatAgent(primitive.agent)),
  );
  const rejections = await Promise.all(
    selectValidations(testable, { isRoot: false }).map(part => validate(agents, part, localNode)),
  );
  return {
    risks: [...outages, ...rejections.flat(), ...(await listShortStops(agents, stops, localNode))],
    warnings: problems,
  };
}

/** One request after the other, because each starts a process. The other hosts report their limits in their own checks. */
async function listShortStops(
  agents: Agents,
  stops: readonly UnitStop[],
  host = 'this host',
): Promise<readonly Finding[]> {
  const risks: Finding[] = [];
  for (const stop of stops) {
    const limits = await agents.readUnitLimits(stop.unit);
    if (limits !== undefined) risks.push(...judgeStop(stop, [{ host, limits }]));
  }
  return risks;
}

interface Check {
  /** The host lacks the agent or the unit. */
  readonly isMissing?: true;
  readonly describe: (primitive: Primitive) => readonly string[];
}

const NO_CHECK: Check = { describe: () => [] };

async function createCheck(agents: Agents, name: string): Promise<Check> {
  if (name.startsWith('systemd:')) {
    // Generators of systemd create more units, and a template has many instances.
    const isKnown =
      /[.@]/.test(name.replace(/\.service$/, '')) ||
      (await agents.listUnits()).includes(name.replace(/\.service$/, ''));
    return isKnown
      ? NO_CHECK
      : { isMissing: true, describe: () => [`this host has no unit file for ${name}`] };
  }
  if (!/^(?:ocf|stonith):/.test(name)) return NO_CHECK;
  // Any other name could be the path of a program.
  if (!(await agents.list()).includes(name)) {
    const hint = suggestName(name, await agents.list());
    const message = `agent ${name} is not installed on this host${hint === undefined ? '' : `; ${hint}`}`;
    return { isMissing: true, describe: () => [message] };
  }
  const metadata = parseXml((await agents.readMetadata(name)) ?? '');
  if (!metadata.ok) return { describe: () => [`agent ${name} prints no valid metadata`] };
  return {
    describe: primitive => findMetadataProblems(primitive, metadata.root).map(({ message }) => message),
  };
}

async function validate(
  agents: Agents,
  change: ChangedPrimitive,
  localNode: string | undefined,
): Promise<readonly Finding[]> {
  const { primitive, old, activeNode, firstStart } = change;
  // The values of the primitive itself come last.
  const run = ({ id, agent, values }: Primitive) =>
    agents.validate({ id, agent: formatAgent(agent), parameters: Object.fromEntries(values) });
  const { ok, message } = await run(primitive);
  // An agent can reject all parameters on this host, or without root.
  const isRejected =
    !ok && (old === undefined ? message.includes(firstStart?.evidence ?? '') : (await run(old)).ok);
  if (!isRejected) return [];

  const isOwnNode = (activeNode ?? firstStart?.node) === localNode;
  return [createRejection(change, message, isOwnNode ? localNode : undefined)];
}
