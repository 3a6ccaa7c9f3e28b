/** The settings of Redis that can change after its set-up, and then cost keys or the service. */
import { posix } from 'node:path';
import { formatScript } from '../core/redis/attributes.ts';
import { splitLines } from '../observation/observe.ts';
import { quoteForShell } from '../system/ssh/host-command.ts';
import { formatShellCall } from '../system/ssh/shell-files.ts';
import { type Check, hasAgent, type Service, type ServiceResult, warnOf } from './services.ts';

/** Our agent also runs Valkey. */
function listPidFiles({ agent, parameters }: Service): readonly string[] {
  const products = agent.type === 'Redis' ? ['redis', 'valkey'] : ['redis'];
  return products.map(product =>
    posix.join(
      parameters.get('rundir') ?? `/var/run/${product}`,
      parameters.get('pidfile_name') ?? `${product}-server.pid`,
    ),
  );
}

function describeDanger({ id, agent, resource }: Service): ServiceResult {
  const command = formatScript('redis', resource.parent?.id ?? id);
  const danger =
    agent.type === 'Redis'
      ? `a power cut of all hosts loses each write since the last dump; "${command}" sets it`
      : `after a crash it returns with its last dump, and the replicas copy that; "${command}" changes to an agent that prevents it,`;
  return warnOf(id, `${id} runs without appendonly, so ${danger} without a restart`);
}

/** A replica closes its append-only file while it copies the primary, so only the primary is judged. */
export function checkAppendOnlyFile(services: readonly Service[]): Check | undefined {
  const primaries = services.filter(
    service =>
      hasAgent(service, /^[Rr]edis$/) && service.isPromotedHere && service.resource.parent?.kind === 'clone',
  );
  if (primaries.length === 0) return undefined;

  return {
    script: formatShellCall('node-check/scripts/append-only-file.sh', ...primaries.flatMap(listPidFiles)),
    read: output =>
      primaries
        .filter(service => listPidFiles(service).some(file => splitLines(output).includes(file)))
        .map(describeDanger),
  };
}

const getSettingsFile = ({ parameters }: Service): string =>
  parameters.get('config') ?? '/etc/redis/redis.conf';

function describeQuotes(service: Service): ServiceResult {
  const file = getSettingsFile(service);
  const command = `sed -i '/^requirepass/s/\\x22//g; /^replicaof /d' ${quoteForShell(file)}`;
  return warnOf(
    service.id,
    `the agent of ${service.id} cannot log in, because ${file} has the password in quotes; "${command}" undoes the harm of CONFIG REWRITE`,
  );
}

/** `CONFIG REWRITE` adds the quotes, which the agent takes for a part of the password, and a `replicaof` that outlasts a failover. */
export function checkQuotedPassword(services: readonly Service[]): Check | undefined {
  const servers = services.filter(service => hasAgent(service, /^redis$/));
  if (servers.length === 0) return undefined;

  return {
    script: formatShellCall('node-check/scripts/quoted-password.sh', ...servers.map(getSettingsFile)),
    read: output =>
      servers.filter(service => splitLines(output).includes(getSettingsFile(service))).map(describeQuotes),
  };
}
