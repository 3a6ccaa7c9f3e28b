/** The folders in which services keep their data. */

/** The default of the agents `mysql` and `mariadb`. They always pass their folder to the server, so my.cnf does not count. */
export const MYSQL_DATA_FOLDER = '/var/lib/mysql';

const withLastSlash = (path: string): string => `${path}/`.replace(/\/+/g, '/');

/** Also true for the folder itself. */
export const isInFolder = (path: string, folder: string): boolean =>
  withLastSlash(path).startsWith(withLastSlash(folder));
