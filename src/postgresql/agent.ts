/** The entry of the agent: from its arguments and variables to an action. docs/internals/postgresql.md describes the whole. */
import { readFileSync } from 'node:fs';
import { awaitAs, joinGroups } from '../agents/account.ts';
import {
  type Agent,
  findCloneProblem,
  locateRunFolder,
  type Problem,
  performCommand,
  readLinkOptions,
  reportResult,
  toProblem,
} from '../agents/action.ts';
import type { Connection } from '../client/connection.ts';
import type { Environment } from '../client/open.ts';
import { lookUp } from '../core/base/table.ts';
import { parseBoolean } from '../core/model/boolean.ts';
import { OCF } from '../core/model/operation-status.ts';
import { AGENT, SITE_PARAMETER } from '../core/postgresql/attributes.ts';
import { ACTIONS } from './actions.ts';
import type { ArchivingJob } from './archiving.ts';
import { Cluster } from './cluster.ts';
import { findInstance, type Instance } from './instance.ts';
import { RunFolder } from './run-state.ts';
import type { RepairJob } from './transfer.ts';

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
  return action === 'start' ? findCloneProblem(environment) : undefined;
}

/** Tests pass their own cluster as `request`. */
export async function runAction(
  name: string,
  environment: Environment,
  request: Connection['request'],
  onSettled: Parameters<Agent['runAction']>[3] = () => {},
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
  const options = await readLinkOptions(environment, call => awaitAs('root', () => request(call)));
  const context = {
    instance,
    node: options.node,
    readMeta,
    run: new RunFolder(locateRunFolder(AGENT.type, environment)),
    cluster: new Cluster(options),
    isStrict: parseBoolean(environment.OCF_RESKEY_strict ?? '') === true,
    siteAttribute: environment[`OCF_RESKEY_${SITE_PARAMETER}`] || undefined,
    timeoutMs: Number(readMeta('timeout')) || 60_000,
    onSettled,
  };
  return awaitAs(instance.account, () => action(context));
}

const POSTGRESQL: Agent = { type: AGENT.type, program: 'postgresql-agent', runAction };

/** `repair`, `archive` and `setup` are no actions of OCF. They read their jobs from the standard input. */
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
  } else return performCommand(POSTGRESQL, name, environment);
  return OCF.ok;
}

export async function runAgent(name: string, environment: Environment): Promise<number> {
  const result = await runCommand(name, environment).catch(toProblem);
  return name === 'setup' ? reportResult(result, '') : reportResult(result);
}
