/** The entry of the agent for Redis and Valkey: from its variables to an action. */
import {
  type Agent,
  answerWithoutServer,
  findCloneProblem,
  locateRunFolder,
  readLinkOptions,
} from '../../../agents/action.ts';
import { ClusterLink } from '../../../agents/cluster-link.ts';
import type { Environment } from '../../../client/open.ts';
import { nameCopyAttributes } from '../../../core/cib/copy-attributes.ts';
import { OCF } from '../../../core/model/operation-status.ts';
import { AGENT } from '../../../core/redis/attributes.ts';
import { findInstallation, type Parameters } from '../installation.ts';
import { demote, monitor, notify, promote, start, stop } from './actions.ts';
import type { Context } from './context.ts';

const DEFAULT_TIMEOUT_MS = 60_000;

const readParameters = (environment: Environment): Parameters =>
  Object.fromEntries(
    ['bin', 'config', 'user', 'rundir', 'port'].map(name => [name, environment[`OCF_RESKEY_${name}`]]),
  );

function checkParameters({ port, bin, config, rundir }: Parameters): string | undefined {
  if (port && !(/^\d+$/.test(port) && Number(port) >= 1 && Number(port) <= 65_535))
    return 'the parameter port must be a number from 1 to 65535';

  const [name] =
    Object.entries({ bin, config, rundir }).find(([, path]) => path && !path.startsWith('/')) ?? [];
  return name && `the parameter ${name} must be an absolute path`;
}

const runAction: Agent['runAction'] = async (action, environment, request, onSettled) => {
  const parameters = readParameters(environment);
  const mistake = checkParameters(parameters);
  if (mistake !== undefined)
    return answerWithoutServer(action, [
      action === 'start' ? OCF.invalidParameter : OCF.notConfigured,
      mistake,
    ]);
  const installation = findInstallation(parameters);
  if (typeof installation === 'string') return answerWithoutServer(action, [OCF.notInstalled, installation]);
  if (action === 'validate-all') return OCF.ok;

  const options = await readLinkOptions(environment, request);
  const context: Context = {
    installation,
    cluster: new ClusterLink(options, nameCopyAttributes(options.resource)),
    resource: options.resource,
    node: options.node,
    runFolder: locateRunFolder(AGENT.type, environment),
    timeoutMs: Number(environment.OCF_RESKEY_CRM_meta_timeout) || DEFAULT_TIMEOUT_MS,
  };

  switch (action) {
    case 'monitor': {
      const isProbe = !Number(environment.OCF_RESKEY_CRM_meta_interval);
      const result = await monitor(context, { isProbe });
      if (!isProbe && (result === OCF.ok || result === OCF.runningPromoted)) onSettled();
      return result;
    }
    case 'start':
      return findCloneProblem(environment) ?? start(context);
    case 'stop':
      return stop(context);
    case 'promote':
      return promote(context);
    case 'demote':
      return demote(context);
    case 'notify':
      return notify(context);
    default:
      return [OCF.unimplemented, `unknown action "${action}"`];
  }
};

export const REDIS_AGENT: Agent = { type: AGENT.type, program: 'redis-agent', runAction };
