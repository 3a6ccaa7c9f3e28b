/** Ready-made ACL roles. They become ordinary roles of the configuration, which an administrator can edit. */
import { quote } from './words.ts';

export const ROLE_NAMES = ['view', 'operate', 'configure', 'all'] as const;
export type RoleName = (typeof ROLE_NAMES)[number];

const CONFIGURATION = '/cib/configuration';
const OPERATING_NAMES = "@name='target-role' or @name='is-managed'";

export const ROLES: Readonly<
  Record<RoleName, { readonly summary: string; readonly writes: readonly string[] }>
> = {
  view: { summary: 'reads everything except passwords', writes: [] },
  operate: {
    summary: 'also starts, stops, moves and cleans up resources, and puts nodes in standby',
    writes: [
      `${CONFIGURATION}/resources//meta_attributes/nvpair[${OPERATING_NAMES}]`,
      // A restart deletes the set that it has created.
      `${CONFIGURATION}/resources//meta_attributes[count(*)=1][nvpair[${OPERATING_NAMES}]]`,
      `${CONFIGURATION}/constraints/rsc_location[starts-with(@id,'cli-')]`,
      `${CONFIGURATION}/nodes//nvpair[@name='standby' or @name='maintenance']`,
      '/cib/status/node_state/lrm',
      '/cib/status/self_heal/retry',
    ],
  },
  configure: {
    summary: 'also changes the configuration, except roles and tokens, and fences nodes',
    writes: [`${CONFIGURATION}/*[name()!='acls']`, '/cib/status'],
  },
  all: { summary: 'also changes roles and tokens', writes: ['/cib'] },
};

/** A statement `role` with the permissions of a ready-made role. */
export function formatRole(
  name: RoleName,
  { id, description }: { readonly id: string; readonly description: string },
): string {
  const writes = ROLES[name].writes.map(xpath => ` write xpath:${quote(xpath)}`);
  return `role ${id} description=${quote(description)} read xpath:"/cib"${writes.join('')}\n`;
}
