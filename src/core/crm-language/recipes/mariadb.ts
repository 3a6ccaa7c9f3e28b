/** The scripts for MariaDB as a primary with replicas. They also change the hosts, so only the shell runs them. */
import { check } from './conditions.ts';
import type { Template, TerminalRecipe } from './definition.ts';
import { CLONE_WITH_ADDRESS, SET_UP_PARAMETERS, TAKEOVER_PARAMETERS } from './replicated-database.ts';

export const MARIADB: TerminalRecipe = {
  title: 'MariaDB with replicas',
  page: 'operating/mariadb.md#set-it-up',
  command: 'crm script run mariadb ip=ADDRESS primary=NODE',
  category: 'Database',
  summary: 'a replicated MariaDB on all nodes, with an address that follows its primary',
  conditions: [
    ...check('unchosen-data', 'other-starter', 'taken-address', 'host-address', 'foreign-address'),
    {
      text: 'Use only InnoDB tables, and no events. The set-up refuses others.',
      reason:
        'After a crash, a table of another engine can lack a row that the replicas have. A replica runs no event after its promotion.',
    },
    {
      text: 'Keep the TCP ports 3306 and 4444 open between the nodes.',
      reason: 'A replica connects to the first one, and receives a new copy on the second one.',
    },
    {
      text: 'Delete your own scripts and jobs of cron that start MariaDB.',
      reason: 'The set-up disables its unit, but cannot tell what any other script does.',
    },
  ],
  parameters: SET_UP_PARAMETERS,
  text: `primitive {id}-server ocf:pacemaker:MariaDB params datadir={datadir} socket={socket} log={log} strict={strict} \\
  op start timeout=60s op stop timeout=120s op promote timeout=600s op demote timeout=120s op notify timeout=60s \\
  op monitor interval=2s timeout=60s role=Promoted op monitor interval=3s timeout=60s role=Unpromoted
${CLONE_WITH_ADDRESS}`,
};

export const MARIADB_TAKEOVER: Template = {
  category: 'Database',
  summary: 'promote a copy of MariaDB that can lack commits, or a restored backup',
  conditions: [
    {
      text: 'Use it only if the node with the newest data is gone for good, or to return to a backup.',
      reason: 'The cluster cannot know whether that node returns.',
    },
  ],
  parameters: TAKEOVER_PARAMETERS,
  text: '',
};
