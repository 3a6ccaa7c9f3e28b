/** The parameters of fence devices, levels and `stonith_admin`. The targets are no members, so that no host has to boot. */
import type { AcceptedDifference, Scenario } from '../scenario.ts';
import { formatMetadata } from '../stand-ins.ts';

const device = (id: string, parameters: string, agent = 'fence_twin'): string =>
  `primitive ${id} stonith:${agent} params label=${id} switches=no ${parameters}`;

const scenario = (
  name: string,
  configuration: string,
  steps: string,
  agents?: Scenario['agents'],
): Scenario => ({
  name,
  nodes: 1,
  agents,
  configuration: `property stonith-enabled=true\n${configuration}`,
  steps,
});

export const scenarios: readonly Scenario[] = [
  scenario(
    'fence-host-list',
    device('d', 'pcmk_host_list="node7 node8,node9" setting="a b"'),
    `stonith_admin --fence node7
    stonith_admin --reboot node8
    stonith_admin --unfence node9
    stonith_admin --list node8
    + stonith_admin --list node6
    stonith_admin --reboot node6`,
  ),
  scenario(
    'fence-host-map',
    `${device('d', 'pcmk_host_map="node7:1;node8=2,3" pcmk_host_list=node9')}`,
    `stonith_admin --fence node7
    + stonith_admin --fence node8
    + stonith_admin --fence node9`,
  ),
  scenario(
    'fence-host-argument',
    `${device('a', 'pcmk_host_list=node6 pcmk_host_argument=none')}
    ${device('b', 'pcmk_host_map=node7:5 pcmk_host_argument=setting')}
    ${device('c', 'pcmk_host_map=node8:6 pcmk_host_argument=port port=dynamic')}
    ${device('d', 'pcmk_host_list=node9 pcmk_host_argument=port port=12')}`,
    `stonith_admin --fence node6
    + stonith_admin --fence node7
    + stonith_admin --fence node8
    + stonith_admin --fence node9`,
  ),
  scenario(
    'fence-host-check',
    `${device('d', 'pcmk_host_check=dynamic-list pcmk_host_map=node9:node1')}`,
    `stonith_admin --fence node9
    @configure ${device('d', 'pcmk_host_check=status')}
    @fail any d status 2 always
    + stonith_admin --fence node8
    @fail any d status 1 always
    + stonith_admin --fence node7
    @repair
    + @configure ${device('d', 'pcmk_host_check=none')}
    stonith_admin --fence node6`,
  ),
  scenario(
    'fence-renamed-actions',
    `${device('d', 'pcmk_host_list=node9 pcmk_reboot_action=cycle pcmk_off_action=cut pcmk_on_action=feed pcmk_monitor_action=test')}
    ${device('e', 'pcmk_host_check=status pcmk_status_action=ask')}
    ${device('f', 'pcmk_host_check=dynamic-list pcmk_list_action=names')}
    fencing_topology node9: d`,
    `stonith_admin --reboot node9
    stonith_admin --fence node9
    stonith_admin --unfence node9`,
  ),
  scenario(
    'fence-agent-without-reboot',
    device('d', 'pcmk_host_list=node9', 'fence_simple'),
    `stonith_admin --reboot node9
    stonith_admin --unfence node9`,
    {
      fence_simple: formatMetadata(
        '1.0',
        ['action', 'port', 'label', 'switches'],
        ['off', 'monitor', 'metadata'],
      ),
    },
  ),
  scenario(
    'fence-retries',
    device('d', 'pcmk_host_list=node9 pcmk_off_retries=3 pcmk_reboot_retries=1 pcmk_on_retries=2'),
    `@fail any d off 1 once
    + stonith_admin --fence node9
    @fail any d off 1 always
    + stonith_admin --fence node9
    @fail any d reboot 1 always
    + stonith_admin --reboot node9
    @fail any d on 1 always
    + stonith_admin --unfence node9`,
  ),
  scenario(
    'fence-timeouts',
    device('d', 'pcmk_host_list=node9 pcmk_off_timeout=2s pcmk_reboot_timeout=20 pcmk_on_timeout=2s'),
    `@fail any d off hang once
    + stonith_admin --fence node9
    @fail any d reboot sleep=4 once
    + stonith_admin --reboot node9 --timeout 2
    @fail any d on hang once
    + stonith_admin --unfence node9`,
  ),
  scenario(
    'fence-delays',
    device(
      'd',
      'pcmk_host_list="node8 node9" pcmk_delay_base="node8:1s;node9:600s" pcmk_delay_max=2 pcmk_action_limit=-1',
    ),
    `stonith_admin --fence node8
    stonith_admin --fence node9 --delay 1
    @configure ${device('d', 'pcmk_host_list=node9 pcmk_delay_base=600')}
    stonith_admin --reboot node9 --delay -1
    + stonith_admin --unfence node9`,
  ),
  scenario(
    'fence-device-fails-to-start',
    `${device('d', 'pcmk_host_list=node9 pcmk_monitor_action=status pcmk_monitor_retries=1 pcmk_monitor_timeout=10s')} meta target-role=Stopped op monitor interval=1h`,
    `stonith_admin --fence node9
    @fail any d status 1 always
    + crm_resource --resource d --meta --delete-parameter target-role
    stonith_admin --fence node9`,
  ),
  scenario(
    'fence-device-allowed-by-attribute',
    `${device('d', 'pcmk_host_list=node9')}
    location connected d rule -inf: not_defined pingd`,
    `stonith_admin --fence node9
    attrd_updater --name pingd --update 1
    stonith_admin --fence node9`,
  ),
  scenario(
    'fence-levels-in-turn',
    `${device('a', 'pcmk_host_list=node9 pcmk_reboot_retries=1')}
    ${device('b', 'pcmk_host_list=node9 pcmk_reboot_retries=1')}
    fencing_topology node9: a b`,
    `stonith_admin --reboot node9
    @fail any a reboot 1 always
    + stonith_admin --reboot node9
    @fail any b reboot 1 always
    + stonith_admin --reboot node9`,
  ),
  scenario(
    'fence-level-of-two-devices',
    `${device('a', 'pcmk_host_list=node9 pcmk_on_retries=1')}
    ${device('b', 'pcmk_host_list=node9 pcmk_off_retries=1')}
    ${device('c', 'pcmk_host_list=node9')}
    fencing_topology node9: a,b c`,
    `stonith_admin --reboot node9
    @fail any a on 1 once
    + stonith_admin --reboot node9
    @fail any b off 1 once
    + stonith_admin --reboot node9
    stonith_admin --unfence node9`,
  ),
  scenario(
    'fence-level-by-pattern',
    `${device('a', 'pcmk_host_check=none')}
    ${device('b', 'pcmk_host_check=none')}
    fencing_topology pattern:^node[89]$ a node9: b`,
    `stonith_admin --fence node8
    stonith_admin --fence node9`,
  ),
  scenario(
    'fence-registered-device',
    device('a', 'pcmk_host_list=node9'),
    `stonith_admin --register b --agent fence_twin --option label=b --option switches=no --option pcmk_host_list=node9
    + stonith_admin --register-level node9 --index 1 --device b
    + stonith_admin --fence node9
    stonith_admin --deregister-level node9 --index 1
    + stonith_admin --deregister b
    + stonith_admin --list-registered
    + stonith_admin --reboot node9`,
  ),
  scenario(
    'fence-history-commands',
    device('d', 'pcmk_host_list="node8 node9"'),
    `stonith_admin --fence node8
    + stonith_admin --reboot node9
    stonith_admin --reboot node9 --tolerance 600
    + stonith_admin --history node9
    + stonith_admin --last node9
    + stonith_admin --last node7
    + crm_mon --one-shot --exclude all --include fencing --node node1
    stonith_admin --history node8 --cleanup
    stonith_admin --history '*' --cleanup`,
  ),
];

export const accepted: readonly AcceptedDifference[] = [
  {
    row: 'the `on` of such a reboot fails',
    step: /^fence-level-of-two-devices\/[234]$/,
    fact: /^xml fence_history\/fence_event\[on node9\](?:#2)?$/,
    pacemaker: /^\(absent\)$/,
  },
  {
    row: 'the parameter for the target',
    step: /^fence-host-argument\//,
    fact: / input port$/,
    pacemaker: /^dynamic$/,
  },
  {
    row: 'environment of agents',
    step: /^fence-renamed-actions\//,
    fact: / OCF_OUTPUT_FORMAT$/,
    ours: /^\(absent\)$/,
  },
  { row: 'the reason of a failed fencing', fact: /^xml fence_history\/fence_event\S* \S+ exit-reason$/ },
  {
    row: 'the reason of a failed fencing',
    fact: /^command \d+ errors$/,
    pacemaker: /^stonith_admin: Couldn't (?:un)?fence /,
    ours: /\nstonith_admin: Error performing operation: /,
  },
  {
    row: 'text of the fencing history',
    fact: /^command \d+ output$/,
    pacemaker: /, last-successful='TIME'\n1 event found/,
    ours: /, completed='TIME'\n1 event found/,
  },
  {
    row: '`crm_mon`: the state of `pacemakerd` (2.1 only)',
    step: /^fence-history-commands\//,
    fact: /^command \d+ output$/,
    pacemaker: /^Status of pacemakerd: .*\s*$/,
  },
];
