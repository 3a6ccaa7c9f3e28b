/** The agents of this host, for `pacemaker-web`. They run with the account of the server. */

import { type ExecFileException, execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Environment } from '../client/open.ts';
import type { Trial } from '../core/api/inventory.ts';
import { formatSpan } from '../core/base/duration-text.ts';
import type { Alert } from '../core/cib/alerts.ts';
import { OCF } from '../core/model/operation-status.ts';
import { hideInOutput } from '../core/model/secrets.ts';
import type { UnitLimits } from '../core/model/unit-limits.ts';
import { PACEMAKER_VERSION } from '../core/model/version.ts';
import { formatTime } from '../host/agents/time-format.ts';
import { now, systemTime } from '../system/clock.ts';
import { readUnitLimits } from '../system/systemd/unit-limits.ts';
import { toUnitName } from '../system/systemd/unit-name.ts';
import { listQueryWords, parseUnitProperties } from '../system/systemd/unit-properties.ts';
import { parseAgent } from '../tools/resource/agents.ts';
import { searchAgents, searchProgram, searchUnits } from '../tools/shared/agent-search.ts';
import { readAgentMetadata } from '../tools/shared/installed-agents.ts';
import { runAgent } from '../tools/shared/run-agent.ts';
import type { Agents } from '../web/services.ts';

const LIST_AGE_MS = 60_000;
const UNIT_TIMEOUT_MS = 5000;
const VALIDATION_TIMEOUT_MS = 20_000;

export const createAgents = (environment: Environment): Agents => ({
  list: createLister(() => searchAgents(environment)),
  listUnits: createLister(listUnits),
  readMetadata: async name => {
    const agent = parseAgent(name);
    return agent && readAgentMetadata(agent, environment);
  },
  readUnitLimits: unit => requestUnitLimits(unit, environment),
  validate: primitive => validateParameters(primitive, environment),
  isProgram: searchProgram,
  runBooth: args => runBooth(args, environment),
  // The start of a process would wait for the disk of the agent.
  sendAlert: (alert, node) => searchProgram(alert.path).then(() => sendAlert(alert, node, environment)),
});

/** A template is no unit without the name of an instance. */
const listUnits = async (): Promise<readonly string[]> =>
  (await searchUnits()).flatMap(name => (/@(?:\.\w+)?$/.test(name) ? [] : `systemd:${name}`));

/** A search reads hundreds of files, so the list is kept for a while. */
function createLister(list: Agents['list']): Agents['list'] {
  let last = { time: Number.NEGATIVE_INFINITY, names: Promise.resolve<readonly string[]>([]) };
  return () => {
    if (now() - last.time > LIST_AGE_MS) last = { time: now(), names: list() };
    return last.names;
  };
}

const requestUnitLimits = (unit: string, { PATH }: Environment): Promise<UnitLimits | undefined> =>
  promisify(execFile)('busctl', listQueryWords(toUnitName(unit)), {
    env: { PATH },
    timeout: UNIT_TIMEOUT_MS,
    killSignal: 'SIGKILL',
  }).then(
    ({ stdout }) => readUnitLimits(parseUnitProperties(stdout)),
    () => undefined,
  );

async function validateParameters(
  { id, agent: name, parameters }: Parameters<Agents['validate']>[0],
  environment: Environment,
): Promise<Trial> {
  const agent = parseAgent(name);
  if (agent?.standard !== 'ocf' && agent?.standard !== 'stonith') return { ok: true, message: '' };
  const outcome = await runAgent(
    { agent, action: 'validate-all', parameters, resource: id, timeout: VALIDATION_TIMEOUT_MS },
    environment,
  );
  if (outcome.kind !== 'ended')
    return {
      ok: false,
      message: outcome.kind === 'not-run' ? outcome.error : 'the agent gave no answer in time',
    };
  const message =
    /^ocf-exit-reason:(.*)/m.exec(outcome.stderr)?.[1] ?? `the agent exited with status ${outcome.status}`;
  return {
    ok: outcome.status === OCF.ok || outcome.status === OCF.unimplemented,
    message: hideInOutput(message, Object.entries(parameters)),
  };
}

function describeFailure(program: string, error: ExecFileException, timeoutMs: number): string {
  const { code, killed, signal, stderr = '' } = error;
  if (code === 'ENOENT') return `${program} is not installed, or its interpreter is missing`;
  if (code === 'EACCES') return `${program} is not executable for the account of this server`;
  if (typeof code === 'string') return `${program} could not run (${code})`;
  if (killed) return `${program} did not end within ${formatSpan(timeoutMs)}`;

  const end = signal ? `was ended by ${signal}` : `exited with status ${code}`;
  return [`${program} ${end}`, stderr.toString().trim()].filter(Boolean).join(': ');
}

const BOOTH_TIMEOUT_MS = 60_000;

const runBooth = (args: readonly string[], { PATH }: Environment): Promise<Trial> =>
  promisify(execFile)('booth', args, {
    env: { PATH },
    timeout: BOOTH_TIMEOUT_MS,
    killSignal: 'SIGKILL',
  }).then(
    () => ({ ok: true, message: '' }),
    (error: ExecFileException) => ({ ok: false, message: describeFailure('booth', error, BOOTH_TIMEOUT_MS) }),
  );

const TEST_INCIDENT = {
  CRM_alert_kind: 'incident',
  CRM_alert_incident: 'test',
  CRM_alert_incident_state: 'resolved',
  CRM_alert_desc: 'test of the alert',
  CRM_alert_story: 'Nothing has happened.\n',
};
const TEST_NODE_EVENT = { CRM_alert_kind: 'node', CRM_alert_desc: 'member (test of the alert)' };

/** Sends a harmless event: that an incident is resolved, or that the node is a member. */
function sendAlert(alert: Alert, node: string, { PATH }: Environment): Promise<Trial> {
  const env = {
    PATH,
    ...Object.fromEntries(alert.parameters),
    ...(alert.kinds.has('incident') ? TEST_INCIDENT : TEST_NODE_EVENT),
    CRM_alert_node: node,
    CRM_alert_recipient: alert.recipient,
    CRM_alert_timestamp: formatTime(alert.timestampFormat, systemTime()),
    CRM_alert_version: PACEMAKER_VERSION,
  };
  return promisify(execFile)(alert.path, { env, timeout: alert.timeout, killSignal: 'SIGKILL' }).then(
    () => ({ ok: true, message: `The agent succeeded on ${node}` }),
    (error: ExecFileException) => {
      const message = `On ${node}, ${describeFailure(alert.path, error, alert.timeout)}`;
      return { ok: false, message: hideInOutput(message, Object.entries(env)) };
    },
  );
}
