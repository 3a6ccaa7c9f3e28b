/** The simulated hosts complete each task. */
import type { TaskAnswer } from '../../../src/core/messages/node-tasks.ts';
import type { SimNode } from '../../../src/sim/world/node.ts';

/** The next task of this node gets that answer. */
export function answerNextTask({ executor }: SimNode, answer: TaskAnswer): void {
  if (executor === undefined) throw new Error('the executor does not run');
  const handle = executor.handle.bind(executor);
  executor.handle = event => {
    if (event.kind === 'task-ended') executor.handle = handle;
    handle(event.kind === 'task-ended' ? { ...event, answer } : event);
  };
}
