/** Events in the life of groups and clones, beyond those in lives.ts. */
import type { AcceptedDifference, Scenario } from '../scenario.ts';

const define = (id: string, more = '') => `primitive ${id} ocf:twin:Service ${more} op monitor interval=1h`;
const setMeta = (name: string, value: string) =>
  `crm_resource --resource c --meta --set-parameter ${name} --parameter-value ${value}`;
const DATABASE = 'primitive a ocf:twin:Service op monitor interval=1h op monitor interval=2s role=Promoted';

export const scenarios: readonly Scenario[] = [
  {
    name: 'group-changes-members',
    configuration: `${define('a')}\n${define('b')}\n${define('x')}\ngroup g a b`,
    steps: `
      @configure group g a x b
      @configure group g b a x
      @configure group g b x
      @delete g`,
  },
  {
    name: 'group-migrates',
    configuration: `${define('a', 'meta allow-migrate=true')}\n${define('b', 'meta allow-migrate=true')}\ngroup g a b`,
    steps: `
      crm_resource --move --resource g --node node2
      crm_resource --resource a --meta --set-parameter allow-migrate --parameter-value false
      + crm_resource --move --resource g --node node1`,
  },
  {
    name: 'clone-changes-size',
    configuration: `${define('a')}\nclone c a meta notify=true`,
    steps: `
      ${setMeta('clone-max', '1')}
      ${setMeta('clone-max', '2')}
      ${setMeta('notify', 'false')}
      @delete c`,
  },
  {
    name: 'clone-migrates',
    configuration: `${define('a', 'meta allow-migrate=true')}\nclone c a meta clone-max=1`,
    steps: `
      crm_resource --ban --resource c --node node1
      crm_resource --clear --resource c`,
  },
  {
    name: 'clone-is-unique',
    configuration: `primitive a ocf:twin:Service op monitor interval=2s
      clone c a meta globally-unique=true clone-max=3 clone-node-max=2`,
    steps: `
      @crash node2 a:1
      crm_resource --cleanup --resource a:1
      ${setMeta('clone-max', '2')}
      crm_resource --ban --resource c --node node2`,
  },
  {
    name: 'clone-of-a-group',
    configuration: `primitive a ocf:twin:Service op monitor interval=2s\n${define('b')}
      group g a b
      clone c g meta interleave=true`,
    steps: `
      @crash node2 a
      crm_resource --resource a --set-parameter live --parameter-value 2
      ${setMeta('target-role', 'Stopped')}`,
  },
  {
    name: 'promotable-notifies',
    configuration: `${DATABASE}\nclone c a meta promotable=true notify=true`,
    steps: `
      crm_attribute --promotion=a --node node2 --update 60
      @crash node2 a
      ${setMeta('target-role', 'Unpromoted')}
      ${setMeta('target-role', 'Stopped')}`,
  },
  {
    name: 'promotable-fails-to-change-roles',
    configuration: `${DATABASE}\nclone c a meta promotable=true`,
    steps: `
      @fail node2 a promote 1
      + crm_attribute --promotion=a --node node2 --update 60
      crm_resource --cleanup --resource c
      @fail node1 a demote 1
      + ${setMeta('target-role', 'Unpromoted')}`,
  },
  {
    name: 'promotable-has-a-follower',
    configuration: `${DATABASE}\n${define('address')}
      clone c a meta promotable=true
      colocation address-with-c inf: address c:Promoted
      order address-after-c c:promote address:start`,
    steps: `
      crm_resource --move --resource c --node node2 --promoted
      @fail node2 a monitor 9
      ${setMeta('promoted-max', '0')}`,
  },
  {
    name: 'promotable-is-found-promoted',
    configuration: `${define('a')}\nclone c a`,
    steps: `
      @configure clone c a meta promotable=true
      crm_attribute --promotion=a --node node2 --update 5
      @activate node1 a promoted
      + crm_resource --refresh --resource c --node node1`,
  },
];

export const accepted: readonly AcceptedDifference[] = [
  {
    row: 'a demotion after the recovery from a failure',
    step: /^promotable-has-a-follower\/3$/,
    fact: /\[a_promote_0 promote\]$|\[promote 0\]$|resource\[a\]#2 failed$|^text (?:Full List of Resources|Operations\/node2\/a)$/,
  },
  {
    row: 'a monitor with an ignored failure is cancelled, as in maintenance',
    step: /^promotable-has-a-follower\/3$/,
    fact: /_last_failure_0 monitor\] cancelled$/,
    ours: /^true$/,
  },
];
