/** The checks of the hosts that the scripts galera and mariadb share. */
import type { Values } from '../../core/crm-language/recipes/parameter-types.ts';

interface Installation {
  readonly name: string;
  readonly dataFolder: string;
  readonly socket: string;
  readonly dataBytes: number;
  readonly freeBytes: number;
}

const USUAL_SOCKET = /^(?:\/var)?\/run\/mysqld\/mysqld\.sock$/;
const USUAL_FILE = /^\/etc\/(?:mysql\/)?my\.cnf$/;
const MEGABYTE = 2 ** 20;

/** Whether a primitive with this agent and these parameters runs the server of the package. */
export const managesMariaDb = (type: string, { config }: Values): boolean =>
  /^(?:galera|mariadb|mysqld?)(?:\.service)?$/i.test(type) &&
  (config === undefined || USUAL_FILE.test(config));

/** The value for the recipe, unless the socket is the default of the agents. */
export const selectSocket = ({ socket }: Installation): Values =>
  USUAL_SOCKET.test(socket) ? {} : { socket };

/** The agent has one value for all nodes, and overrides MariaDB's own setting with it. */
export function listPlaceObstacles(server: Installation, first: Installation): readonly string[] {
  return (['datadir', 'socket'] as const)
    .filter(key =>
      key === 'datadir' ? server.dataFolder !== first.dataFolder : server.socket !== first.socket,
    )
    .map(
      key =>
        `${server.name} and ${first.name} differ in the setting ${key} of MariaDB; give all nodes the same`,
    );
}

export function describeMissingRoom(
  { name, dataFolder, freeBytes }: Installation,
  source: Installation,
): readonly string[] {
  if (freeBytes >= source.dataBytes) return [];
  return [
    `${name}: ${dataFolder} has no room for the ${Math.ceil(source.dataBytes / MEGABYTE)} MB of ${source.name} beside the present data; free some space there`,
  ];
}
