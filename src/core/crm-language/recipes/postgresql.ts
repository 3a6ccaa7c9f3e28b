/** The scripts for PostgreSQL. Unlike the others, they also change the hosts, so only the shell runs them. */

import type { Template, TerminalRecipe } from './definition.ts';
import * as types from './parameter-types.ts';

const REPLACE = {
  type: types.NAMES,
  help: 'nodes whose data may be replaced by a copy, with commas between them',
  isOptional: true,
} as const;

export const SETUP: TerminalRecipe = {
  title: 'PostgreSQL',
  page: 'operating/replicated-database.md#set-it-up',
  command: 'crm script run postgresql ip=ADDRESS primary=NODE',
  category: 'Database',
  summary: 'a replicated PostgreSQL on all nodes, with an address that follows its primary',
  conditions: [
    'From now on, only the cluster may start PostgreSQL. The script disables its unit. Delete your own scripts and jobs of cron that start it: a fenced primary would return writable.',
    'Each start and each switchover empties all unlogged tables. "ALTER TABLE … SET LOGGED" keeps their rows.',
    'Replication slots do not follow the primary. After a switchover or a failover, create them again there.',
    'Keep the lines that the script adds to postgresql.conf and pg_hba.conf, also in the templates of your configuration management.',
    'The account postgres must log in on the local socket without a password.',
  ],
  parameters: {
    ip: {
      type: types.ADDRESS,
      help: 'IP address for the clients; required at the first run',
      isOptional: true,
    },
    primary: {
      type: types.NAME,
      help: 'node that has the data; required at the first run',
      isOptional: true,
    },
    replace: REPLACE,
    keep: {
      type: types.BOOLEAN,
      help: 'false: delete the replaced data first, where two copies do not fit',
      isOptional: true,
    },
    cidr_netmask: { type: types.NETMASK, help: 'length of the network part, such as 24', isOptional: true },
    strict: { type: types.BOOLEAN, help: 'true: commits wait while there is no standby', isOptional: true },
    pgdata: {
      type: types.PATH,
      help: 'data folder, if the installation has several or an unusual one',
      isOptional: true,
    },
    bindir: { type: types.PATH, help: 'folder of the programs, if it is an unusual one', isOptional: true },
  },
  text: `primitive {id}-server ocf:pacemaker:PostgreSQL params pgdata={pgdata} bindir={bindir} strict={strict} \\
  op start timeout=60s op stop timeout=120s op promote timeout=600s op demote timeout=180s op notify timeout=60s \\
  op monitor interval=2s timeout=60s role=Promoted op monitor interval=3s timeout=60s role=Unpromoted
clone {id} {id}-server meta promotable=true notify=true self-heal=true
primitive {id}-address ocf:heartbeat:IPaddr2 params ip={ip} cidr_netmask={cidr_netmask} meta verify-stop=true reset-connections=true self-heal=true \\
  op start timeout=20s op stop timeout=20s op monitor interval=10s timeout=20s
colocation {id}-address-with-primary inf: {id}-address {id}:Promoted
order {id}-address-after-promotion Mandatory: {id}:promote {id}-address:start`,
};

export const RESTORE: Template = {
  category: 'Database',
  summary: 'take PostgreSQL back to a point in time, with your backup tool',
  conditions: [
    'The database is down from step=begin until step=finish, and loses all commits after your target.',
    'Take a new backup after step=finish.',
  ],
  parameters: {
    primary: { type: types.NAME, help: 'node that you restore' },
    step: {
      type: types.chooseFrom('begin', 'finish'),
      help: 'begin: stop all copies; finish: promote the restored one, and copy it',
      default: 'begin',
    },
  },
  text: '',
};

export const TAKEOVER: Template = {
  category: 'Database',
  summary: 'promote a copy of PostgreSQL that can lack commits',
  conditions: [
    'Use it only if the node with the newest data is gone for good. If you have a WAL archive, "crm script run postgresql-restore" can lose less.',
    'Take a new backup afterwards.',
  ],
  parameters: { primary: { type: types.NAME, help: 'node to promote' }, replace: REPLACE },
  text: '',
};
