/** The scripts for PostgreSQL. Unlike the others, they also change the hosts, so only the shell runs them. */

import { check } from './conditions.ts';
import type { Template, TerminalRecipe } from './definition.ts';
import * as types from './parameter-types.ts';
import { CLONE_WITH_ADDRESS, SET_UP_PARAMETERS, TAKEOVER_PARAMETERS } from './replicated-database.ts';

export const SETUP: TerminalRecipe = {
  title: 'PostgreSQL',
  page: 'operating/replicated-database.md#set-it-up',
  command: 'crm script run postgresql ip=ADDRESS primary=NODE',
  category: 'Database',
  summary: 'a replicated PostgreSQL on all nodes, with an address that follows its primary',
  conditions: [
    ...check(
      'unchosen-data',
      'refused-login',
      'other-starter',
      'taken-address',
      'host-address',
      'foreign-address',
    ),
    {
      text: 'Delete your own scripts and jobs of cron that start PostgreSQL: a fenced primary would return writable.',
      reason: 'The set-up disables its unit, but cannot tell what any other script does.',
    },
    {
      text: 'Each start and each switchover empties all unlogged tables. "ALTER TABLE … SET LOGGED" keeps their rows. While one has rows, the set-up needs --may-empty.',
      reason: 'PostgreSQL does not replicate them, and each server starts as a standby.',
    },
    {
      text: 'After a switchover or a failover, create your replication slots again on the new primary, except the logical ones with "failover".',
      reason: 'PostgreSQL synchronizes only those, and only from version 17 on.',
    },
    {
      text: 'Keep the lines that the script adds to postgresql.conf and pg_hba.conf, also in the templates of your configuration management.',
      reason: 'The cluster cannot see those templates.',
    },
  ],
  parameters: {
    ...SET_UP_PARAMETERS,
    keep: {
      type: types.BOOLEAN,
      help: 'false: delete the replaced data first, where two copies do not fit',
      isOptional: true,
    },
    pgdata: {
      type: types.PATH,
      help: 'data folder, if the installation has several or an unusual one',
      isOptional: true,
    },
    bindir: { type: types.PATH, help: 'folder of the programs, if it is an unusual one', isOptional: true },
  },
  text: `primitive {id}-server ocf:pacemaker:PostgreSQL params pgdata={pgdata} bindir={bindir} strict={strict} \\
  op start timeout=60s op stop timeout=120s op promote timeout=600s op demote timeout=180s op notify timeout=60s \\
  op monitor interval=10s timeout=60s role=Promoted op monitor interval=11s timeout=60s role=Unpromoted
${CLONE_WITH_ADDRESS}`,
};

export const RESTORE: Template = {
  category: 'Database',
  summary: 'take PostgreSQL back to a point in time, with your backup tool',
  conditions: [
    {
      text: 'The database is down from step=begin until step=finish, and loses all commits after your target.',
      reason: 'A restore replaces the data of all nodes.',
    },
    {
      text: 'Take a new backup after step=finish.',
      reason: 'The database then has a new timeline, and only your backup tool can save it.',
    },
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
    {
      text: 'Use it only if the node with the newest data is gone for good. If you have a WAL archive, "crm script run postgresql-restore" can lose less.',
      reason: 'The cluster cannot know whether that node returns.',
    },
    {
      text: 'Take a new backup afterwards.',
      reason: 'One from the data that you have given up does not lead to the new primary.',
    },
  ],
  parameters: TAKEOVER_PARAMETERS,
  text: '',
};
