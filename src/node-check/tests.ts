/** The tests of an inspection: the limits of units, the agents, and the requirements of the changed services on this host. */

import { join } from 'node:path';
import { type Failure, failWith } from '../core/base/failure.ts';
import { PASSED } from '../core/cib/node-checks.ts';
import type {
  TestedService,
  TestResult,
  TestResults,
  Tests,
  Validation,
} from '../core/messages/inspection.ts';
import { encodeLimits } from '../core/messages/inspection.ts';
import { OCF } from '../core/model/operation-status.ts';
import { hideInOutput, SECRET_MARK } from '../core/model/secrets.ts';
import type { AgentName } from '../core/status/cluster-status.ts';
import { element } from '../core/xml/element.ts';
import { formatXml } from '../core/xml/format.ts';
import { type HostAccess, runOnHost } from '../observation/host-access.ts';
import { formatAgent } from '../planning/agents/metadata-checks.ts';
import type { ClusterHost } from '../planning/procedures/setup/operations.ts';
import { findCommandFolder } from '../system/project-folder.ts';
import {
  type CommandRunner,
  describeFailure,
  type HostResult,
  isUnknownResult,
  quoteForShell,
} from '../system/ssh/host-command.ts';
import { readUnitLimits } from '../system/systemd/unit-limits.ts';
import { examineAgent, readAdvisedStop, testAgent } from './agent-programs.ts';
import { LOGIN_SECONDS, runChecks } from './check-services.ts';
import { readUnit } from './host-lookups.ts';
import { Inquiry } from './inquiry.ts';
import { checkLinks } from './network.ts';
import { checkGaleraNames, checkMigrationLogins, probeOwners } from './peers.ts';
import { normalizeFolder, type Setup, toParameterMap } from './services.ts';
import { checkUnits, findUnitName, readUnits } from './units.ts';

/** The executor ends the whole inspection after 25 s, and a change must not be refused because a test is slow. */
const TEST_MS = 18_000;
const VALIDATION_SECONDS = 15;

interface Target {
  readonly access: HostAccess;
  readonly host: ClusterHost;
  readonly inquiry: Inquiry;
}

async function readLimits({ inquiry }: Target, type: string): Promise<TestResults['limits']> {
  const name = findUnitName(type);
  const limits = name === undefined ? undefined : readUnitLimits(await readUnit(inquiry, name));
  return limits === undefined ? [] : [encodeLimits(type, limits)];
}

async function readAdvice({ inquiry }: Target, agent: AgentName): Promise<TestResults['advice'][number]> {
  return { agent: formatAgent(agent), stopMs: await readAdvisedStop(inquiry, agent) };
}

async function examineNewAgent(
  { inquiry }: Target,
  { id, agent }: TestedService,
): Promise<readonly TestResult[]> {
  const state = await examineAgent(inquiry, agent);
  if ('reason' in state) return [{ resource: id, kind: `${state.kind}-agent`, text: state.reason }];

  const outcomes = await testAgent(inquiry, agent, state);
  return outcomes.map(({ value }) =>
    value === PASSED
      ? { resource: id, kind: 'metadata', text: '' }
      : { resource: id, kind: 'no-metadata', text: value },
  );
}

async function checkSetups({ access, host, inquiry }: Target, tests: Tests): Promise<readonly TestResult[]> {
  const all: readonly Setup[] = [...tests.services, ...tests.addresses].map(service => ({
    ...service,
    parameters: toParameterMap(service.parameters),
    listRequiredAgents: () => service.requiredAgents,
    listNeighbours: () => all.filter(({ id }) => id !== service.id),
  }));
  const services = all.slice(0, tests.services.length);
  const units = await readUnits(inquiry, services);

  const checks = [checkLinks, checkMigrationLogins, checkGaleraNames, probeOwners].map(create =>
    create(services),
  );
  const [ofUnits, others] = await Promise.all([
    runChecks(access, host, [checkUnits(services, units)]),
    runChecks(access, host, checks),
  ]);
  return [
    ...ofUnits.results.flatMap(([resource, result]): TestResult | [] =>
      'text' in result ? { resource, kind: 'missing-unit', text: result.obstacle ?? result.text } : [],
    ),
    ...others.results.map(
      ([resource, result]): TestResult =>
        'text' in result
          ? { resource, kind: 'warning', text: result.text }
          : { resource, kind: 'owner', name: result.name, text: result.value },
    ),
  ];
}

/** A CIB with only this resource is the standard input, so that no password appears in a list of processes. */
function runValidation(
  { access, host }: Target,
  { id, needsRoot }: Validation,
  { agent, parameters }: Validation['call'],
): Promise<HostResult> {
  const pairs = parameters.map((parameter, i) => element('nvpair', { id: `${id}-${i}`, ...parameter }));
  const primitive = element(
    'primitive',
    { id, class: agent.standard, provider: agent.provider, type: agent.type },
    [element('instance_attributes', { id: `${id}-parameters` }, pairs)],
  );
  const sections = [
    element('crm_config'),
    element('nodes'),
    element('resources', {}, [primitive]),
    element('constraints'),
  ];
  const cib = element('cib', { 'validate-with': 'none', admin_epoch: 0, epoch: 1, num_updates: 0 }, [
    element('configuration', {}, sections),
    element('status'),
  ]);

  const program = host.host === undefined ? join(findCommandFolder(), 'crm_resource') : 'crm_resource';
  const words = [program, '--validate', `--resource=${id}`, `--timeout=${VALIDATION_SECONDS}s`];
  const guard = needsRoot ? '[ "$(id -u)" = 0 ] || exit 0; ' : '';
  const operation = { kind: 'run-agent', resource: id, action: 'validate-all' };
  return runOnHost(access, host, {
    operation,
    script: `${guard}CIB_shadow= CIB_file=- ${words.map(quoteForShell).join(' ')}`,
    input: formatXml(cib),
    timeoutSeconds: TEST_MS / 1000,
    loginSeconds: LOGIN_SECONDS,
  });
}

/** The agent gets a value of `cibsecret` from the store of its host, and may print it. The masker does not have that value. */
function describeRejection({ output, errors }: HostResult, { parameters }: Validation['call']): string {
  const hasStoredSecret = parameters.some(({ value }) => value === SECRET_MARK);
  const text = hasStoredSecret ? output.replace(/\n.*/s, '') : `${output}${errors}`;
  return hideInOutput(text.trim(), toParameterMap(parameters));
}

async function validate(target: Target, validation: Validation): Promise<readonly TestResult[]> {
  const { id: resource, call, formerCall, evidence } = validation;
  const result = await runValidation(target, validation, call);
  if (result.status === OCF.ok || result.status === OCF.unimplemented) return [];

  // Without this line, the agent is too slow, or it is missing, which `examineNewAgent` reports.
  const [, agentOutput] = /^Operation [^\n]* returned \d+ (.*)/ms.exec(result.output) ?? [];
  if (agentOutput === undefined)
    return result.status === OCF.notInstalled ? [] : [{ resource, kind: 'unfinished', text: '' }];
  if (!agentOutput.includes(evidence)) return [];

  // An agent can reject all parameters, for example while its service holds a port.
  const control = formerCall && (await runValidation(target, validation, formerCall));
  if (control !== undefined && control.status !== OCF.ok) return [];
  return [{ resource, kind: 'rejection', text: describeRejection(result, call) }];
}

/** Starts, stops and mounts nothing. A test that is too slow has the result `unfinished`, and may continue. Fails if ssh does. */
export async function runTests(
  { io }: HostAccess,
  host: ClusterHost,
  tests: Tests,
): Promise<TestResults | Failure> {
  let failure: Failure | undefined;
  const runCommand: CommandRunner = async command => {
    const result = await io.runCommand(command);
    if (host.host !== undefined && isUnknownResult(result))
      failure = failWith(describeFailure({ ...result, output: '' }));
    return result;
  };
  const access = { io: { runCommand } };
  const inquiry = new Inquiry(access, host, {
    storage: tests.folders.map(normalizeFolder),
    loginSeconds: LOGIN_SECONDS,
  });
  const target = { access, host, inquiry };

  const { promise: deadline, resolve } = Promise.withResolvers<undefined>();
  const timer = setTimeout(() => resolve(undefined), TEST_MS);
  const limit = async (test: Promise<readonly TestResult[]>, ids: readonly { readonly id: string }[]) =>
    (await Promise.race([test, deadline])) ??
    ids.map(({ id }): TestResult => ({ resource: id, kind: 'unfinished', text: '' }));

  const [limits = [], advice = [], ...results] = await Promise.all([
    Promise.race([Promise.all(tests.units.map(type => readLimits(target, type))), deadline]),
    Promise.race([Promise.all(tests.advisers.map(agent => readAdvice(target, agent))), deadline]),
    ...tests.validations.map(validation => limit(validate(target, validation), [validation])),
    ...tests.services
      .filter(({ hasNewAgent }) => hasNewAgent)
      .map(service => limit(examineNewAgent(target, service), [service])),
    limit(checkSetups(target, tests), tests.services),
  ]);
  clearTimeout(timer);
  return failure ?? { limits: limits.flat(), advice, results: results.flat() };
}
