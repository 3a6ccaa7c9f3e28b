/** The files that tie a MariaDB to the cluster. A person deletes both to run it as a plain server. */

/** In the data folder. It shows that the agent has written these data. */
export const STAMP_FILE = 'pacemaker-copy.json';

/** In the folder of the included options. It keeps a start by hand read-only, and its binary log on. */
export const OPTIONS_FILE = 'zz-pacemaker-replication.cnf';
