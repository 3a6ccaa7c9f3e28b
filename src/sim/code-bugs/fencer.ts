import { createBugs } from './code-bug.ts';

export const FENCER_BUGS = [
  ...createBugs(
    { file: 'cib/fencing-levels.ts', test: 'daemons/fencer/topology.test.ts' },
    {
      'last-level-first': [
        'the levels of the fencing topology are tried in the wrong order',
        'toSorted(([left], [right]) => left - right)',
        'toSorted(([left], [right]) => right - left)',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/fencer/operation.ts', test: 'daemons/fencer/fencer.test.ts' },
    {
      'merged-fencing-unanswered': [
        'of two requests to fence a node, the second is never answered',
        'for (const requestId of [id, ...(operation?.mergedRequests ?? [])])',
        'for (const requestId of [id])',
      ],
      'lost-coordinator': [
        'a fencing whose coordinator left is never answered',
        '    for (const requestId of [id, ...mergedRequests]) replyToRequester(turn, requestId, target, outcome);\n  }\n}\n\n/** Sends',
        '  }\n}\n\n/** Sends',
      ],
      'rejoined-target-merged': [
        'a fencing of the earlier incarnation of a node counts for the present one',
        'isForPresentTarget(turn, operation)',
        'true',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/fencer/coordinator.ts', test: 'daemons/fencer/fencer.test.ts' },
    {
      'late-run-result': [
        'the result of a fence agent that timed out counts for the next one',
        ' || fencing.runCount !== run)',
        ')',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/fencer/self-fencing.ts', test: 'daemons/fencer/self-fencing.test.ts' },
    {
      'watchdog-not-awaited': [
        'a node counts as fenced before its watchdog has reset it',
        'until: addDuration(now, timeout)',
        'until: now',
      ],
    },
  ),
  ...createBugs(
    { file: 'model/fence-parameters.ts', test: 'daemons/fencer/device.test.ts' },
    {
      'host-map-ignored': [
        'a device with only pcmk_host_map asks its agent for the targets',
        'list === undefined && map === undefined',
        'list === undefined',
      ],
    },
  ),
  ...createBugs(
    { file: 'model/fence-parameters.ts', test: 'daemons/fencer/agent-calls.test.ts' },
    { 'single-try': ['a fence device is tried once', "_retries`] ?? '2'", "_retries`] ?? '1'"] },
  ),
  ...createBugs(
    { file: 'daemons/fencer/device.ts', test: 'daemons/fencer/device.test.ts' },
    {
      'target-list-forever': [
        'the list of targets is read only once',
        'targetList === undefined || targetList.validUntil <= now',
        'targetList === undefined',
      ],
      'node-name-as-port': [
        'the agent gets the name of the node instead of its port',
        '[name]: readPort(device.parameters, target) }',
        '[name]: target }',
      ],
      'configured-port-replaced': [
        'a configured port is replaced by the name of the target',
        'lookUp(configured, key) !== undefined',
        'false',
      ],
      'reboot-by-missing-action': [
        'an agent without the action reboot gets it',
        "action === 'reboot' && !getMetadata",
        'false && !getMetadata',
      ],
      'delay-of-other-node': [
        'pcmk_delay_base of one node delays the fencing of another',
        'isSameNodeName(node, target)',
        'true',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/fencer/attempts.ts', test: 'daemons/fencer/attempts.test.ts' },
    {
      'lowest-priority-first': [
        'the device with the lowest priority is used first',
        'right.priority - left.priority',
        'left.priority - right.priority',
      ],
      'one-unfencing-device': [
        'a node is unfenced by one of several disks',
        "action === 'on' ? addAutomaticDevices(attempts, offered) : attempts",
        'attempts',
      ],
      'power-on-too-early': [
        'a host with two power supplies is never without power',
        "action !== 'reboot' || devices.length < 2",
        'devices.length < 99',
      ],
      'failed-power-on-counts': [
        'a node that is off counts as not fenced, because it cannot be switched on',
        'mayFail: true',
        'mayFail: false',
      ],
      'target-fences-itself': [
        'the target is selected to fence itself',
        'Number(isSameNodeName(left.peer, target)) - Number(isSameNodeName(right.peer, target))',
        'Number(isSameNodeName(right.peer, target)) - Number(isSameNodeName(left.peer, target))',
      ],
      'failed-peer-again': [
        'a peer whose device has failed is selected again',
        '.filter(({ peer }) => !hasFailed(peer))',
        '',
      ],
    },
  ),
];
