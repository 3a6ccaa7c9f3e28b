/** The recipe for Redis. It also changes the hosts, so only the shell runs it. */
import { check } from './conditions.ts';
import type { Template, TerminalRecipe } from './definition.ts';
import * as types from './parameter-types.ts';
import { ADDRESS, formatOwnAddress } from './shared-parts.ts';

export const REDIS: TerminalRecipe = {
  title: 'Redis',
  page: 'operating/recipes.md#redis',
  command: 'crm script run redis ip=ADDRESS',
  category: 'Database',
  summary: 'Redis or Valkey with one primary, and an address that follows it',
  conditions: [
    ...check(
      'unchosen-data',
      'ignored-dump',
      'closed-redis',
      'refused-login',
      'other-starter',
      'taken-address',
      'host-address',
      'foreign-address',
    ),
    {
      text: 'A failure can lose the writes of the last two monitors.',
      reason: 'Redis answers a client before its replicas have them.',
    },
  ],
  parameters: {
    ip: {
      type: types.ADDRESS,
      help: 'IP address for the clients; required at the first run',
      isOptional: true,
    },
    primary: {
      type: types.NAME,
      help: 'node whose keys count; required if any node has keys',
      isOptional: true,
    },
    replace: {
      type: types.NAMES,
      help: 'further nodes with keys of their own, with commas between them; their files are moved aside',
      isOptional: true,
    },
    cidr_netmask: ADDRESS.cidr_netmask,
  },
  text: `primitive {id}-server ocf:pacemaker:Redis params port={port} meta verify-stop=true \\
  op start timeout=120s op stop timeout=120s op promote timeout=120s op demote timeout=120s op notify timeout=60s \\
  op monitor interval=5s role=Promoted timeout=60s op monitor interval=6s role=Unpromoted timeout=60s
clone {id} {id}-server meta promotable=true notify=true
${formatOwnAddress('reset-connections=true')}
colocation {id}-ip-with-primary inf: {id}-ip {id}:Promoted
order {id}-ip-after-promotion Mandatory: {id}:promote {id}-ip:start`,
};

export const REDIS_TAKEOVER: Template = {
  category: 'Database',
  summary: 'promote a copy of Redis that can lack writes, or a restored dump',
  conditions: [
    {
      text: 'Use it only if the nodes with the latest keys are gone for good, or to return to an older dump.',
      reason: 'The cluster cannot know whether those nodes return.',
    },
  ],
  parameters: {
    primary: { type: types.NAME, help: 'node to promote' },
    replace: {
      type: types.NAMES,
      help: 'nodes whose keys are moved aside for a copy, with commas between them',
      isOptional: true,
    },
  },
  text: '',
};
