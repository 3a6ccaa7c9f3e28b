/** The places of the variables that the cluster gives to units, below systemd's folder for temporary units. */
import { basename, dirname, join } from 'node:path';

const FOLDER_NAME = 'pacemaker-variables';

/** systemd takes the path of an `EnvironmentFile=` for a pattern, in which a backslash escapes. No name of a unit has a plus sign. */
export const getVariableFile = (folder: string, unit: string): string =>
  join(folder, FOLDER_NAME, unit.replaceAll('\\', '+'));

export const isVariableFile = (path: string): boolean => basename(dirname(path)) === FOLDER_NAME;
