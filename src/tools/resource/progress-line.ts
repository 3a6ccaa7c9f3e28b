/** The progress of `--wait`, in one line of a terminal that is written again and again. */
import type { GraphAction } from '../../core/transition/graph.ts';

const CLEAR_LINE = '\r\u001b[K';

interface ProgressLine {
  readonly show: (pendingActions: readonly GraphAction[]) => void;
  readonly clear: () => void;
}

/** Without `columns` there is no terminal, and nothing is written. */
export function createProgressLine(write: (text: string) => void, columns: number | undefined): ProgressLine {
  let total = 0;
  let previous = 0;
  return {
    show(actions) {
      // Further transitions add actions.
      total += Math.max(0, actions.length - previous);
      previous = actions.length;
      if (columns === undefined || total === 0) return;
      const line = `${total - actions.length} of ${total} actions done${describePending(actions)}`;
      write(`${CLEAR_LINE}${line.slice(0, columns - 1)}`);
    },
    clear() {
      if (columns !== undefined && total > 0) write(CLEAR_LINE);
    },
  };
}

/** Monitors are the least interesting actions. */
function describePending(actions: readonly GraphAction[]): string {
  const action = actions.find(({ operation }) => operation !== 'monitor') ?? actions[0];
  if (action === undefined) return '';
  const { operation, resource, node } = action;
  const subject = [operation, resource && `of ${resource.id}`, node && `on ${node.name}`]
    .filter(Boolean)
    .join(' ');
  return `; waiting for ${subject}`;
}
