/** The same events in the life of a primitive, a group, a clone and a promotable clone. */
import { LAST_CHANGE } from '../accepted.ts';
import type { AcceptedDifference, Scenario } from '../scenario.ts';

const PARAMETERS = 'params setting=1 live=1 password=one';

/** Each kind has the primitive `a`, which runs on node1; `top` is the resource as a whole. */
const KINDS = {
  primitive: { top: 'a', promoted: '', rest: '' },
  group: {
    top: 'g',
    promoted: '',
    rest: `primitive first ocf:twin:Service op monitor interval=1h
      primitive last ocf:twin:Service op monitor interval=1h
      group g first a last`,
  },
  clone: { top: 'c', promoted: '', rest: 'clone c a' },
  promotable: {
    top: 'c',
    promoted: 'role=Promoted op monitor interval=2h',
    rest: 'clone c a meta promotable=true',
  },
};

function listLives(kind: string, { top, promoted, rest }: (typeof KINDS)['clone']): readonly Scenario[] {
  const define = (monitor: string, more = '') =>
    `primitive a ocf:twin:Service ${PARAMETERS} ${more} op monitor ${monitor} ${promoted}`;
  const life = (event: string, steps: string, definition = define('interval=1h')): Scenario => ({
    name: `${kind}-${event}`,
    configuration: `${definition}\n${rest}`,
    steps,
  });
  const set = (options: string) => `crm_resource --resource a --set-parameter ${options}`;
  const setMeta = (name: string, value: string, id = top) =>
    `crm_resource --resource ${id} --meta --set-parameter ${name} --parameter-value ${value}`;
  const role = promoted === '' ? '' : '--promoted';
  return [
    life(
      'changes-parameters',
      `${set('live --parameter-value 2')}
      ${set('setting --parameter-value 2')}
      ${set('password --parameter-value two')}
      crm_resource --resource a --delete-parameter live
      ${set('unknown --parameter-value 1')}`,
    ),
    life(
      'changes-operations',
      `@configure ${define('interval=1h timeout=30s')}
      @configure ${define('interval=30m timeout=30s')}
      @configure ${define('interval=30m timeout=30s OCF_CHECK_LEVEL=10')}
      @configure ${define('interval=30m timeout=30s enabled=false')}
      @configure ${define('interval=1h', 'op start interval=0 timeout=40s')}`,
    ),
    life(
      'is-disabled',
      `${setMeta('target-role', 'Stopped')}
      crm_resource --resource ${top} --locate
      + ${set('setting --parameter-value 2')}
      ${setMeta('target-role', 'Started')}
      ${setMeta('target-role', 'Stopped', 'a')}
      crm_resource --resource a --meta --delete-parameter target-role`,
    ),
    life(
      'is-unmanaged',
      `${setMeta('is-managed', 'false')}
      @crash node1 a
      ${setMeta('is-managed', 'true')}`,
      define('interval=2s'),
    ),
    life(
      'is-in-maintenance',
      `${setMeta('maintenance', 'true')}
      @crash node1 a unnoticed
      + @wait 4
      crm_resource --resource ${top} --meta --delete-parameter maintenance`,
      define('interval=2s'),
    ),
    life(
      'crashes',
      `@crash node1 a
      crm_failcount --query --resource a --node node1
      + @fail node1 a monitor 1
      crm_resource --cleanup --resource a`,
      define('interval=2s', 'meta migration-threshold=2'),
    ),
    life(
      'fails-to-start',
      `@fail node1 a start 1
      + ${set('setting --parameter-value 2')}
      crm_resource --cleanup --resource ${top} --node node1`,
    ),
    life(
      'fails-to-stop',
      `@fail node1 a stop 1
      + ${setMeta('target-role', 'Stopped')}
      crm_resource --cleanup --resource a
      ${setMeta('target-role', 'Started')}`,
    ),
    life(
      'is-refreshed',
      `crm_resource --refresh --resource ${top}
      @crash node1 a unnoticed
      + crm_resource --refresh --resource a --node node1
      @activate node2 a
      + crm_resource --refresh --resource a --node node2`,
    ),
    life(
      'moves',
      `crm_resource --move --resource ${top} --node node2 ${role}
      crm_resource --clear --resource ${top}
      crm_resource --ban --resource ${top} --node node1
      crm_resource --ban --resource ${top} --node node2
      crm_resource --clear --resource ${top}`,
    ),
    life(
      'is-restarted',
      `crm_resource --restart --resource ${top}
      crm_resource --fail --resource a --node node1`,
    ),
    life(
      'is-renamed-and-deleted',
      `@rename a b
      @delete ${top === 'a' ? '' : top} b ${kind === 'group' ? 'first last' : ''}
      @configure ${define('interval=1h')}`,
    ),
  ];
}

export const scenarios: readonly Scenario[] = Object.entries(KINDS).flatMap(([name, kind]) =>
  listLives(name, kind),
);

const RESTART = { row: '`crm_resource --restart`', step: /-is-restarted\// };

export const accepted: readonly AcceptedDifference[] = [
  // Pacemaker takes the instance for promoted, because its history still has the monitor of that role.
  {
    row: 'record of a cancelled monitor',
    step: /^promotable-fails-to-stop\/1$/,
    fact: /resource\[a\] role$|^text Full List of Resources$/,
    pacemaker: /Promoted/,
  },
  {
    row: 'record of a cancelled monitor',
    step: /^promotable-fails-to-start\/1$/,
    fact: /^calls node1 a actions$/,
    ours: /^demote=0, stop=0, start=1, stop=0$/,
  },
  {
    row: 'record of a cancelled monitor',
    step: /^promotable-fails-to-start\/1$/,
    fact: /demote_0|_last_failure_0 \w+\]$|\[(?:demote 7|start 1)\]$|failure\[a_start_0|^text (?:Operations\/node1\/a|Failed Resource Actions)$/,
  },
  {
    ...RESTART,
    fact: /^command 0 output$/,
    pacemaker: /^Set '/,
    ours: /^Waiting for \d resources to stop:.*to start again:/s,
  },
  { ...RESTART, fact: LAST_CHANGE, ours: /\b(?:crmd|hacluster)\b/ },
  { ...RESTART, fact: /^cib resources\/\w+\[\w\](?: \(order\)|\/meta_attributes\[\w-meta_attributes\])$/ },
];
