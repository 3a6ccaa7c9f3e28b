import { isUtf8 } from 'node:buffer';
import { formatInputProblem, INPUT_TOO_LARGE } from '../core/base/encoding.ts';
import { lookUp } from '../core/base/table.ts';
import { findServiceParts } from '../core/cib/service-parts.ts';
import { findUnitParameters } from '../core/cib/unit-parameters.ts';
import type { ExitCode } from '../core/model/exit-code.ts';
import { stripInstanceNumber } from '../core/model/names.ts';
import { SECRET_MARK } from '../core/model/secrets.ts';
import { findVariableFault, isVariableParameter, toVariableParameter } from '../core/model/unit-variables.ts';
import type { ClusterStatus } from '../core/status/cluster-status.ts';
import { readClusterStatus } from '../core/status/read-cluster-status.ts';
import { hostTime } from '../system/clock.ts';
import { readBytes, readInputFile, STANDARD_INPUT } from '../system/input-file.ts';
import type { SecretStore } from '../system/secrets/secret-store.ts';
import { tool as resourceTool } from './crm-resource.ts';
import { defineCommand, type OptionValues } from './shared/command-line.ts';
import {
  type CopyFailures,
  copyFiles,
  copyStore,
  findLocalStores,
  listSecretHosts,
  replaceStore,
  type SecretHost,
} from './shared/copy-secrets.ts';
import { formatHelp } from './shared/help.ts';
import { listMissedSecrets, listMissLists, nameMissList, recordMisses } from './shared/missed-secrets.ts';
import { withCluster } from './shared/session.ts';
import {
  COMMON_OPTIONS,
  executeTool,
  type Invocation,
  main,
  OUTPUT_GROUP,
  type Report,
  type Tool,
  ToolError,
} from './shared/tool.ts';

const definition = defineCommand({
  name: 'cibsecret',
  summary: 'cibsecret - keep passwords and other secret parameters of resources out of the CIB',
  operands: 'COMMAND [RESOURCE PARAMETER [VALUE]]',
  groups: OUTPUT_GROUP,
  options: {
    ...COMMON_OPTIONS,
    'no-cib': { short: 'C', takes: 'nothing', help: 'Neither read nor change the CIB' },
    'whole-input': { takes: 'nothing', help: 'For set: take all of standard input, with each line break' },
  },
  notes: `Commands:

  set RESOURCE PARAMETER [VALUE]  Make VALUE the secret value (default: the one line of standard input)
  get RESOURCE PARAMETER          Print the secret value
  check RESOURCE PARAMETER        Compare the secret value with its digest
  stash RESOURCE PARAMETER        Move the value from the CIB to the secrets
  unstash RESOURCE PARAMETER      Move the secret value to the CIB
  delete RESOURCE PARAMETER       Delete the parameter and its secret value
  sync                            Copy all secrets from this node to the other nodes

The CIB contains lrm:// instead of the value. The value is in a file on each node, which only root can read. This host needs
ssh access as root to the other nodes, also to remote and guest nodes. A new value takes effect when the resource starts again.
After a node was down, run "cibsecret sync" on another node.`,
});

type Values = OptionValues<typeof definition.options>;

/** A secret parameter, with the places of its value and the output of the command. */
interface Secret {
  readonly resource: string;
  readonly parameter: string;
  readonly store: SecretStore;
  readonly otherStores: readonly SecretStore[];
  /** The other nodes, if they run on other hosts. */
  readonly hosts: readonly SecretHost[];
  readonly localNode: string;
  readonly status: ClusterStatus;
  readonly usesCib: boolean;
  readonly readsWholeInput: boolean;
  readonly report: Report;
  readonly invocation: Invocation;
}

interface Command {
  readonly operandCounts: readonly number[];
  readonly perform: (secret: Secret, value: string | undefined) => Promise<void>;
}

const COMMANDS: Readonly<Record<string, Command>> = {
  set: { operandCounts: [3, 4], perform: setSecret },
  get: { operandCounts: [3], perform: async secret => secret.report.line(await checkSecret(secret)) },
  check: { operandCounts: [3], perform: async secret => void (await checkSecret(secret)) },
  stash: { operandCounts: [3], perform: stashSecret },
  unstash: { operandCounts: [3], perform: unstashSecret },
  delete: { operandCounts: [3], perform: deleteSecret },
  sync: { operandCounts: [1], perform: copyAllSecrets },
};

export const tool: Tool<typeof definition.options> = {
  definition,
  lacksOutputOptions: true,
  perform: async ({ values, operands }, report, invocation) => {
    const [name = '', resource = '', parameter = '', value] = operands;
    const command = lookUp(COMMANDS, name);
    if (command?.operandCounts.includes(operands.length) !== true) {
      report.raw(formatHelp(definition, 'main'));
      return command === undefined ? 'usage' : 'error';
    }
    try {
      const secret = await createSecret(values, report, invocation);
      await command.perform({ ...secret, resource, parameter }, value);
      return 'ok';
    } catch (error) {
      const { exit, message } = explainFailure(error);
      // On standard output, as in Pacemaker.
      report.line(`ERROR: ${message}`);
      return exit;
    }
  },
};

/** Users other than root cannot access the secrets. */
function explainFailure(error: unknown): { readonly exit: ExitCode; readonly message: string } {
  if (error instanceof ToolError) return error;
  const { code, message } = error as NodeJS.ErrnoException;
  if (code === undefined) throw error;
  return { exit: code === 'EACCES' ? 'insufficient-privileges' : 'os-file', message };
}

async function createSecret(
  values: Values,
  report: Report,
  invocation: Invocation,
): Promise<Omit<Secret, 'resource' | 'parameter'>> {
  const [store, ...otherStores] = findLocalStores(invocation.environment);
  const { status, localNode } = await queryCluster(invocation);
  const hosts =
    otherStores.length > 0 ? [] : listSecretHosts(status).filter(({ name }) => name !== localNode);
  const options = { usesCib: !values['no-cib'], readsWholeInput: Boolean(values['whole-input']) };
  return { store, otherStores, hosts, localNode, status, ...options, report, invocation };
}

async function queryCluster(invocation: Invocation) {
  try {
    return await withCluster('cibsecret', invocation, 'controller', async session => ({
      localNode: await session.findLocalNode(invocation),
      status: readClusterStatus({ cib: await session.queryCib(), ...hostTime() }),
    }));
  } catch (error) {
    if (!(error instanceof ToolError)) throw error;
    throw new ToolError('unavailable', 'pacemaker not running? cibsecret needs pacemaker');
  }
}

// The parameter in the CIB

/** Runs `crm_resource` for the resource. */
async function runResourceTool(
  { resource, invocation }: Secret,
  ...args: readonly string[]
): Promise<{ readonly exit: ExitCode; readonly output: string; readonly errors: string }> {
  let output = '';
  let errors = '';
  const exit = await executeTool(resourceTool, {
    ...invocation,
    args: ['--resource', resource, ...args],
    writeOutput: text => {
      output += text;
    },
    writeError: text => {
      errors += text;
    },
  });
  return { exit, output: output.replace(/\n$/, ''), errors: errors.trimEnd() };
}

async function requireResource(secret: Secret): Promise<void> {
  if (!secret.usesCib) return;
  const { exit, errors } = await runResourceTool(secret, '--locate');
  if (exit !== 'ok') throw new ToolError('no-such-object', errors);
}

/** The value in the CIB, or an empty text. Without access to the CIB, the parameter is assumed to be secret. */
async function readParameter(secret: Secret): Promise<string> {
  if (!secret.usesCib) return SECRET_MARK;
  return (await runResourceTool(secret, '--get-parameter', secret.parameter)).output;
}

async function changeParameter(secret: Secret, ...args: readonly string[]): Promise<void> {
  if (!secret.usesCib) return;
  const { exit, errors } = await runResourceTool(secret, ...args);
  if (exit !== 'ok') throw new ToolError(exit, errors);

  // The warning that the change is provisional.
  if (errors !== '') secret.invocation.writeError(`${errors}\n`);
}

const setParameter = (secret: Secret, value: string): Promise<void> =>
  changeParameter(secret, '--set-parameter', secret.parameter, '--parameter-value', value);

const describe = ({ resource, parameter }: Secret): string => `resource ${resource} parameter ${parameter}`;

// Commands

async function setSecret(secret: Secret, operand: string | undefined): Promise<void> {
  const value = operand ?? (secret.readsWholeInput ? readWholeInput() : readLine(secret));
  const fault = isVariableParameter(secret.parameter) && findVariableFault(secret.parameter, value);
  if (fault) throw new ToolError('bad-data', fault);

  await requireResource(secret);
  const current = await readParameter(secret);
  if (current !== '' && current !== SECRET_MARK && current !== value)
    throw new ToolError(
      'config',
      `CIB value <${current}> different for ${describe(secret)}; please delete it first`,
    );
  const failures = await storeValue(secret, value);
  const host = current === SECRET_MARK ? undefined : listActiveNodes(secret).find(name => failures.has(name));
  if (host !== undefined)
    throw new ToolError(
      'error',
      `${secret.resource} runs on ${host} and would fail without the value; the CIB has not been changed`,
    );
  await setParameter(secret, SECRET_MARK);
  adviseForUnit(secret, { isReplaced: current === SECRET_MARK });
}

/** A new parameter restarts the unit. A new value of a secret does not, because the CIB stays the same. */
function adviseForUnit(secret: Secret, { isReplaced }: { readonly isReplaced: boolean }): void {
  const { status, resource, parameter, report } = secret;
  const unit = findUnitParameters(status.cib, resource)?.unit;
  if (unit === undefined) return;

  if (!isVariableParameter(parameter)) {
    report.line(`WARNING: a unit never gets ${parameter}; name it ${toVariableParameter(parameter)}`);
  } else if (isReplaced && listActiveNodes(secret).length > 0) {
    const service = findServiceParts(status.cib, resource)?.id ?? resource;
    const command = unit.endsWith('.timer')
      ? `resource restart ${resource}`
      : `service deploy ${service} true`;
    report.line(`INFO: ${resource} still runs with the old value; "crm ${command}" applies the new one`);
  }
}

const listActiveNodes = ({ status, resource }: Secret): readonly string[] =>
  status.nodes
    .filter(
      ({ online, activeResources }) =>
        online && activeResources.some(({ id }) => stripInstanceNumber(id) === resource),
    )
    .map(({ name }) => name);

function readLine({ invocation }: Secret): string {
  invocation.writeError('Enter value: ');
  const input = readInputFile(STANDARD_INPUT);
  if (!input.ok) throw new ToolError('bad-data', formatInputProblem('standard input', input));
  const [line = '', ...others] = input.text.split('\n');
  // The first line of a PEM key would pass for the key.
  if (others.some(other => other.trim() !== ''))
    throw new ToolError('usage', 'standard input has several lines; --whole-input keeps them all');
  return line;
}

/** Neither unpacks nor converts the bytes, and keeps a byte order mark. */
function readWholeInput(): string {
  const bytes = readBytes(STANDARD_INPUT);
  if (bytes === undefined) throw new ToolError('bad-data', `standard input: ${INPUT_TOO_LARGE}`);
  if (!isUtf8(bytes))
    throw new ToolError('bad-data', 'standard input is not UTF-8; encode it, as with base64');
  // The command before a pipe has failed.
  if (bytes.length === 0) throw new ToolError('bad-data', 'standard input is empty');
  return Buffer.from(bytes).toString();
}

async function checkSecret(secret: Secret): Promise<string> {
  await requireResource(secret);
  if ((await readParameter(secret)) !== SECRET_MARK)
    throw new ToolError('config', `${describe(secret)} not set as secret, nothing to check`);
  const reading = secret.store.read(secret);
  if (reading.ok) return reading.value;
  const exit = reading.problem === 'wrong-digest' ? 'digest' : 'os-file';
  throw new ToolError(exit, `${describe(secret)}: ${reading.message}`);
}

async function stashSecret(secret: Secret): Promise<void> {
  if (!secret.usesCib) throw new ToolError('usage', 'no access to Pacemaker, stash not supported');
  await requireResource(secret);
  const current = await readParameter(secret);
  if (current === '') throw new ToolError('no-such-object', `nothing to stash for ${describe(secret)}`);
  if (current === SECRET_MARK)
    throw new ToolError('exists', `${describe(secret)} already set as secret, nothing to stash`);
  await setSecret(secret, current);
}

async function unstashSecret(secret: Secret): Promise<void> {
  if (!secret.usesCib) throw new ToolError('usage', 'no access to Pacemaker, unstash not supported');
  const reading = secret.store.read(secret);
  if (!reading.ok)
    throw new ToolError('no-such-object', `nothing to unstash for ${describe(secret)}: ${reading.message}`);
  await requireResource(secret);
  // The CIB first: the agents need one of both values at any time.
  await setParameter(secret, reading.value);
  await deleteValue(secret);
}

async function deleteSecret(secret: Secret): Promise<void> {
  await requireResource(secret);
  await changeParameter(secret, '--delete-parameter', secret.parameter);
  await deleteValue(secret);
}

async function copyAllSecrets({ store, otherStores, hosts, localNode, report }: Secret): Promise<void> {
  const refusals = (await listMissedSecrets(hosts, store, localNode)).map(
    ({ host, paths }) =>
      `${localNode} has missed the new value of ${paths.join(', ')}, which this command would replace; run it on ${host}, or set ${paths.length === 1 ? 'that value' : 'those values'} again`,
  );
  if (refusals.length > 0) throw new ToolError('error', refusals.join('\n'));

  for (const other of otherStores) replaceStore(other, store);
  if (hosts.length > 0) report.line(`INFO: syncing ${store.folder} to ${formatHosts(hosts)} ...`);
  const failures = await copyStore(hosts, store);
  await recordMisses(hosts, listMissLists(store), failures);
  reportFailures({ report, localNode }, failures);
}

// The value on all nodes

async function storeValue(secret: Secret, value: string): Promise<CopyFailures> {
  for (const store of [secret.store, ...secret.otherStores]) store.write(secret, value);
  return copyValue(secret, 'syncing');
}

async function deleteValue(secret: Secret): Promise<void> {
  for (const store of [secret.store, ...secret.otherStores]) store.delete(secret);
  await copyValue(secret, 'deleting');
}

async function copyValue(secret: Secret, action: 'syncing' | 'deleting'): Promise<CopyFailures> {
  const { store, hosts, report } = secret;
  if (hosts.length === 0) return new Map();
  const path = store.pathOf(secret);
  report.line(`INFO: ${action} ${path} ${action === 'syncing' ? 'to' : 'from'} ${formatHosts(hosts)} ...`);
  const failures = await copyFiles(hosts, [path, `${path}.sign`]);
  // A node that misses a deletion only keeps a file that no resource reads.
  await recordMisses(hosts, [nameMissList(path)], action === 'syncing' ? failures : new Map());
  reportFailures(secret, failures);
  return failures;
}

const formatHosts = (hosts: readonly SecretHost[]): string => hosts.map(({ name }) => name).join(' ');

function reportFailures(
  { report, localNode }: Pick<Secret, 'report' | 'localNode'>,
  failures: CopyFailures,
): void {
  for (const [host, reason] of failures)
    report.line(
      `WARNING: node ${host} has not been updated (${reason}); run "cibsecret sync" on ${localNode} when it is back`,
    );
}

if (import.meta.main) void main(tool);
