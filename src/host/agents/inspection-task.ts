/** The inspection of this host for a change. It is a program of its own, so the executor stays small. */

import { join } from 'node:path';
import type { NodeTask, TaskAnswer } from '../../core/messages/node-tasks.ts';
import { NODE_FOLDER_VARIABLE } from '../../core/model/node-paths.ts';
import { findProjectFolder } from '../../system/project-folder.ts';
import { findFirstLine, runTask } from './unit-tasks.ts';

const USUAL_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** A tested agent must find its programs, its state and its secrets where it does in a real action. */
function readEnvironment(): Readonly<Record<string, string>> {
  const names = ['OCF_ROOT', 'HA_RSCTMP', NODE_FOLDER_VARIABLE];
  const settings = Object.entries(process.env).filter(([name]) => names.includes(name));
  return { ...Object.fromEntries(settings), PATH: [USUAL_PATH, process.env.PATH].filter(Boolean).join(':') };
}

function readAnswer(stdout: string): TaskAnswer {
  const [harms, tests] = stdout.split('\n').map(line => JSON.parse(line));
  return { kind: 'inspected', harms, ...(tests && { tests }) };
}

export const inspectThisHost = ({
  candidates,
  questions,
}: Extract<NodeTask, { readonly kind: 'inspect' }>): Promise<TaskAnswer> =>
  runTask(
    'inspect',
    {
      path: join(findProjectFolder(), 'bin/launch'),
      arguments: ['inspect-host'],
      environment: readEnvironment(),
      input: [candidates, ...(questions ? [questions] : [])].map(part => JSON.stringify(part)).join('\n'),
    },
    {
      readAnswer,
      describeFailure: ({ stderr }) => findFirstLine(stderr),
    },
  );
