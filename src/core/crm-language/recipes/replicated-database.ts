/** The parts that the scripts for PostgreSQL and MariaDB share. */
import * as types from './parameter-types.ts';

const REPLACE = {
  type: types.NAMES,
  help: 'nodes whose data may be replaced by a copy, with commas between them',
  isOptional: true,
} as const;

export const SET_UP_PARAMETERS = {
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
  cidr_netmask: { type: types.NETMASK, help: 'length of the network part, such as 24', isOptional: true },
  strict: { type: types.BOOLEAN, help: 'true: commits wait while there is no standby', isOptional: true },
} as const;

export const TAKEOVER_PARAMETERS = {
  primary: { type: types.NAME, help: 'node to promote' },
  replace: REPLACE,
} as const;

/** The statements after that of the primitive `{id}-server`. */
export const CLONE_WITH_ADDRESS = `clone {id} {id}-server meta promotable=true notify=true self-heal=true
primitive {id}-address ocf:heartbeat:IPaddr2 params ip={ip} cidr_netmask={cidr_netmask} meta verify-stop=true reset-connections=true self-heal=true \\
  op start timeout=20s op stop timeout=20s op monitor interval=10s timeout=20s
colocation {id}-address-with-primary inf: {id}-address {id}:Promoted
order {id}-address-after-promotion Mandatory: {id}:promote {id}-address:start`;
