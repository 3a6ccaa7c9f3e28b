/** The entry of the agent for MariaDB: from its variables to an action. docs/internals/mariadb.md describes the whole. */
import {
  type Agent,
  answerWithoutServer,
  findCloneProblem,
  locateRunFolder,
  type Problem,
  readLinkOptions,
} from '../../../agents/action.ts';
import { ClusterLink } from '../../../agents/cluster-link.ts';
import type { Environment } from '../../../client/open.ts';
import { lookUp } from '../../../core/base/table.ts';
import { AGENT, nameAttributes } from '../../../core/mariadb/attributes.ts';
import { parseBoolean } from '../../../core/model/boolean.ts';
import { OCF } from '../../../core/model/operation-status.ts';
import { isInstalled } from '../../programs.ts';
import { checkParameters, findInstance, PARAMETER_NAMES, type Parameters } from '../instance.ts';
import { ACTIONS } from './actions.ts';
import { type Context, RunFolder } from './context.ts';

const DEFAULT_TIMEOUT_MS = 60_000;

const PACKAGES = { mariadbd: 'mariadb-server', 'mariadb-backup': 'mariadb-backup' } as const;

const readParameters = (environment: Environment): Parameters =>
  Object.fromEntries(PARAMETER_NAMES.map(name => [name, environment[`OCF_RESKEY_${name}`]]));

function validate(action: string, environment: Environment): Problem | undefined {
  if (parseBoolean(environment.OCF_RESKEY_strict || 'false') === undefined)
    return [
      action === 'start' ? OCF.invalidParameter : OCF.notConfigured,
      'the parameter strict must be true or false',
    ];

  const missing = Object.entries(PACKAGES).find(([program]) => !isInstalled(program));
  if (missing !== undefined)
    return [OCF.notInstalled, `the program ${missing[0]} is missing: install the package ${missing[1]}`];

  return action === 'start' ? findCloneProblem(environment) : undefined;
}

const runAction: Agent['runAction'] = async (name, environment, request, onSettled) => {
  const action = lookUp(ACTIONS, name);
  if (action === undefined) return [OCF.unimplemented, `unknown action "${name}"`];

  // After a start with `notConfigured`, the cluster would also stop the copies on the other nodes.
  const parameters = readParameters(environment);
  const mistake = checkParameters(parameters);
  if (mistake !== undefined)
    return answerWithoutServer(name, [name === 'start' ? OCF.invalidParameter : OCF.notConfigured, mistake]);

  const instance = findInstance(parameters);
  if (typeof instance === 'string') return answerWithoutServer(name, [OCF.notInstalled, instance]);
  const problem = name === 'start' || name === 'validate-all' ? validate(name, environment) : undefined;
  if (problem !== undefined) return problem;

  const readMeta = (key: string): string => environment[`OCF_RESKEY_CRM_meta_${key}`] ?? '';
  const options = await readLinkOptions(environment, request);
  const context: Context = {
    instance,
    cluster: new ClusterLink(options, nameAttributes(options.resource)),
    run: new RunFolder(locateRunFolder(AGENT.type, environment)),
    resource: options.resource,
    node: options.node,
    isStrict: parseBoolean(environment.OCF_RESKEY_strict ?? '') === true,
    timeoutMs: Number(readMeta('timeout')) || DEFAULT_TIMEOUT_MS,
    readMeta,
  };

  const result = await action(context);
  const isRecurring = name === 'monitor' && Number(readMeta('interval')) > 0;
  if (isRecurring && (result === OCF.ok || result === OCF.runningPromoted)) onSettled();
  return result;
};

export const MARIADB_AGENT: Agent = { type: AGENT.type, program: 'mariadb-agent', runAction };
