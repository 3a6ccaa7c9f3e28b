/** The settings of Redis that cost keys or the service under the agent of the distribution. */
import { posix } from 'node:path';
import { splitLines } from '../observation/observe.ts';
import { quoteForShell } from '../system/ssh/host-command.ts';
import { formatShellCall } from '../system/ssh/shell-files.ts';
import { type Check, hasAgent, type Service, type ServiceResult, warnOf } from './services.ts';

const getPidFile = ({ parameters }: Service): string =>
  posix.join(
    parameters.get('rundir') ?? '/var/run/redis',
    parameters.get('pidfile_name') ?? 'redis-server.pid',
  );

function describeDanger({ id, resource }: Service): ServiceResult {
  const clone = resource.parent?.id;
  const command = `crm script run redis${clone === 'redis' ? '' : ` id=${clone}`}`;
  return warnOf(
    id,
    `${id} runs without appendonly, so after a crash it returns with its last dump, and the replicas copy that; "${command}" changes to an agent that prevents it, without a restart`,
  );
}

/**
 * Without an append-only file, a primary that crashes returns with its last dump, and its replicas copy that.
 * A replica closes that file while it copies the primary, so only the primary is judged.
 */
export function checkAppendOnlyFile(services: readonly Service[]): Check | undefined {
  const primaries = services.filter(
    service =>
      hasAgent(service, /^redis$/) && service.isPromotedHere && service.resource.parent?.kind === 'clone',
  );
  if (primaries.length === 0) return undefined;

  return {
    script: formatShellCall('node-check/scripts/append-only-file.sh', ...primaries.map(getPidFile)),
    read: output =>
      primaries.filter(service => splitLines(output).includes(getPidFile(service))).map(describeDanger),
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
