/** A host that was added or installed again lacks the secret of a replicated MariaDB, from which all its passwords follow. */
import { formatScript } from '../core/mariadb/attributes.ts';
import { splitLines } from '../observation/observe.ts';
import { formatShellCall } from '../system/ssh/shell-files.ts';
import { getDataFolder } from './local-databases.ts';
import { type Check, hasAgent, type Service, type ServiceResult, warnOfObstacle } from './services.ts';

function describeMissingSecret({ id, resource }: Service): ServiceResult {
  const command = formatScript('mariadb', resource.parent?.id ?? id);
  return warnOfObstacle(id, `the password for the replication is missing; "${command}" stores it`);
}

export function checkMariadbSecret(services: readonly Service[]): Check | undefined {
  const servers = services.filter(service => service.mayRunHere && hasAgent(service, /^MariaDB$/));
  if (servers.length === 0) return undefined;

  return {
    script: formatShellCall('node-check/scripts/missing-secret.sh', ...servers.map(getDataFolder)),
    read: output =>
      servers
        .filter(service => splitLines(output).includes(getDataFolder(service)))
        .map(describeMissingSecret),
  };
}
