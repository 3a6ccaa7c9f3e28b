/** The entry of the agent: from its arguments and variables to an action. docs/internals/postgresql.md describes the whole. */
import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { Connection } from '../client/connection.ts';
import { type Environment, type OpenResult, openConnection } from '../client/open.ts';
import { describeError } from '../core/base/failure.ts';
import { lookUp } from '../core/base/table.ts';
import { seconds } from '../core/base/time.ts';
import { parseBoolean } from '../core/model/boolean.ts';
import { OCF } from '../core/model/operation-status.ts';
import { attribute } from '../core/xml/element.ts';
import { awaitAs, joinGroups } from './account.ts';
import { ACTIONS } from './actions.ts';
import type { ArchivingJob } from './archiving.ts';
import { Cluster } from './cluster.ts';
import { findInstance, type Instance } from './instance.ts';
import { attempt } from './log.ts';
import { endResident, mayStay, type Outcome, serveMonitors, startResident } from './resident.ts';
import { RunFolder } from './run-state.ts';
import type { RepairJob } from './transfer.ts';

type Problem = readonly [status: number, reason: string];

/** Connects at the first request: a stop also works without a cluster. */
function connectLazily(environment: Environment): Pick<Connection, 'request' | 'close'> {
  let opened: OpenResult | undefined;
  const loadWriteContext = async () => ({ validate: () => [] });
  return {
    request: request =>
      awaitAs('root', async () => {
        opened ??= await openConnection({
          environment,
          name: 'PostgreSQL',
          timeout: seconds(15),
          loadWriteContext,
        });
        return opened.ok
          ? opened.connection.request(request)
          : { ok: false, refusal: 'not-connected', message: opened.message };
      }),
    close: () => {
      if (opened?.ok) opened.connection.close();
    },
  };
}

function validate({ programs }: Instance, action: string, environment: Environment): Problem | undefined {
  const read = (name: string): string => environment[`OCF_RESKEY_${name}`] ?? '';
  // After a start with `notConfigured`, the cluster would also stop the copies on the other nodes.
  const status = action === 'start' ? OCF.invalidParameter : OCF.notConfigured;
  if (parseBoolean(read('strict') || 'false') === undefined)
    return [status, 'the parameter strict must be true or false'];
  if (programs === '')
    return [
      OCF.notInstalled,
      'the program postgres is missing: install PostgreSQL, or correct the parameter bindir',
    ];
  // A start by hand has no meta attributes of the clone.
  if (action !== 'start' || read('CRM_meta_on_node') === '') return undefined;
  const isFit =
    parseBoolean(read('CRM_meta_notify')) &&
    read('CRM_meta_promoted_max') === '1' &&
    !parseBoolean(read('CRM_meta_globally_unique'));
  return isFit
    ? undefined
    : [
        status,
        'the resource must be in a clone with promotable=true, notify=true and one primary, and without globally-unique',
      ];
}

async function findNodeName(request: Connection['request']): Promise<string> {
  const reply = await request({ kind: 'controller', operation: 'who-am-i' });
  return (reply.ok && reply.output && attribute(reply.output, 'node')) || hostname();
}

const readResource = (environment: Environment): string =>
  (environment.OCF_RESOURCE_INSTANCE ?? 'undefined').replace(/:\d+$/, '');

const locateRunFolder = (environment: Environment): string =>
  join(environment.HA_RSCTMP ?? '/run/resource-agents', `PostgreSQL-${readResource(environment)}`);

/** Tests pass their own cluster as `request`. */
export async function runAction(
  name: string,
  environment: Environment,
  request: Connection['request'],
  onSettled = () => {},
): Promise<number | Problem> {
  const action = lookUp(ACTIONS, name);
  if (action === undefined) return [OCF.unimplemented, `unknown action "${name}"`];
  const { OCF_RESKEY_pgdata: pgdata, OCF_RESKEY_bindir: bindir, OCF_RESKEY_user: user } = environment;
  const instance = findInstance({ pgdata, bindir, user });
  if (typeof instance === 'string') {
    if (name === 'stop' || name === 'monitor') return name === 'stop' ? OCF.ok : OCF.notRunning;
    return [pgdata?.startsWith('/') ? OCF.notInstalled : OCF.notConfigured, instance];
  }
  const problem =
    name === 'start' || name === 'validate-all' ? validate(instance, name, environment) : undefined;
  if (problem !== undefined) return problem;
  const readMeta = (key: string): string => environment[`OCF_RESKEY_CRM_meta_${key}`] ?? '';
  const resource = readResource(environment);
  const node = readMeta('on_node') || (await findNodeName(request));
  const context = {
    instance,
    node,
    readMeta,
    run: new RunFolder(locateRunFolder(environment)),
    cluster: new Cluster({
      request,
      resource,
      node,
      isFile: Boolean(environment.CIB_file || environment.CIB_shadow),
    }),
    isStrict: parseBoolean(environment.OCF_RESKEY_strict ?? '') === true,
    timeoutMs: Number(readMeta('timeout')) || 60_000,
    onSettled,
  };
  return awaitAs(instance.account, () => action(context));
}

function reportResult(result: number | Problem, prefix = 'ocf-exit-reason:'): number {
  if (typeof result === 'number') return result;
  process.stderr.write(`${prefix}${result[1]}\n`);
  return result[0];
}

const toProblem = (error: unknown): Problem => [OCF.unknownError, describeError(error)];

/** The same in the resident and in a process of its own. */
async function performAction(name: string, environment: Environment): Promise<Outcome> {
  const { request, close } = connectLazily(environment);
  let isSettled = false;
  const result = await runAction(name, environment, request, () => {
    isSettled = true;
  }).catch(toProblem);
  close();
  return { status: reportResult(result), isSettled };
}

async function performInOwnProcess(name: string, environment: Environment): Promise<number> {
  const runFolder = locateRunFolder(environment);
  // A validation changes nothing, and any account can run it.
  if (name !== 'validate-all') await endResident(runFolder);
  const outcome = await performAction(name, environment);
  if (mayStay(outcome, environment)) await attempt(() => startResident(runFolder));
  return outcome.status;
}

/** `repair`, `archive`, `setup` and `resident` are no actions of OCF. They read their jobs from the standard input. */
async function runCommand(name: string, environment: Environment): Promise<number> {
  if (name === 'repair') {
    const job: RepairJob = JSON.parse(readFileSync(0, 'utf8'));
    const { performRepair } = await import('./repair.ts');
    // The account can have access to a key only by one of its groups.
    joinGroups(job.instance.account);
    await awaitAs(job.instance.account, () => performRepair(job));
  } else if (name === 'archive') {
    const job: ArchivingJob = JSON.parse(readFileSync(0, 'utf8'));
    const { performArchiving } = await import('./archiving.ts');
    await awaitAs(job.instance.account, () => performArchiving(job));
  } else if (name === 'setup') {
    const { performSetup } = await import('./setup.ts');
    const { parseSetupJob } = await import('./setup-messages.ts');
    const facts = await performSetup(parseSetupJob(readFileSync(0, 'utf8')));
    process.stdout.write(JSON.stringify(facts));
  } else if (name === 'resident')
    await serveMonitors((variables, action) => performAction(action, variables));
  else return performInOwnProcess(name, environment);
  return OCF.ok;
}

export async function runAgent(name: string, environment: Environment): Promise<number> {
  const result = await runCommand(name, environment).catch(toProblem);
  return name === 'setup' ? reportResult(result, '') : reportResult(result);
}
