/** The inspection of this host for a change. It is a program of its own, so the executor stays small. */

import { join } from 'node:path';
import type { Candidate } from '../../core/messages/inspection.ts';
import type { TaskAnswer } from '../../core/messages/node-tasks.ts';
import { findProjectFolder } from '../../system/project-folder.ts';
import { findFirstLine, runTask } from './unit-tasks.ts';

const ENVIRONMENT = { PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' };

export const inspectThisHost = (candidates: readonly Candidate[]): Promise<TaskAnswer> =>
  runTask(
    'inspect',
    {
      path: join(findProjectFolder(), 'bin/launch'),
      arguments: ['inspect-host'],
      environment: ENVIRONMENT,
      input: JSON.stringify(candidates),
    },
    {
      readAnswer: stdout => ({ kind: 'inspected', harms: JSON.parse(stdout) }),
      describeFailure: ({ stderr }) => findFirstLine(stderr),
    },
  );
