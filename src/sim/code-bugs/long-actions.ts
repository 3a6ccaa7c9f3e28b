import { createBugs } from './code-bug.ts';

const test = '../sim/long-actions.test.ts';

export const LONG_ACTION_BUGS = [
  ...createBugs(
    { file: 'daemons/controller/dc/long-actions.ts', test },
    {
      'recovery-waits': [
        'a recovery waits for an unrelated long action',
        'LONG_ACTION = seconds(1)',
        'LONG_ACTION = seconds(900)',
      ],
      'dependents-not-released': [
        'a resource waits for all long actions, and not only for its own',
        'isAwaited && !isOpen(transition, id)',
        'false',
      ],
    },
  ),
  ...createBugs(
    { file: 'daemons/controller/dc/carried-actions.ts', test },
    {
      'dependents-not-held': [
        'actions start although they depend on a running one',
        '!actions.some(({ id }) => held.has(id))',
        'actions.length > 0',
      ],
      'carried-result-ignored': [
        'the result of a carried action does not end it',
        'isCarried && key.transition < transition',
        'false',
      ],
      'no-room-beside-long-action': [
        'under a high load, a long action takes the only place',
        'carried.length + 1',
        'carried.length',
      ],
    },
  ),
];
