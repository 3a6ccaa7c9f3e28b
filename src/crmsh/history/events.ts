/** Recognizes the log lines of events, for periods without a record of events: of Pacemaker, and of earlier releases. */
import { type Instant, instant } from '../../core/base/time.ts';
import type { LogLine } from './log-line.ts';

interface EventBase {
  readonly time: Instant;
  readonly node: string;
  readonly text: string;
}

export type HistoryEvent = EventBase &
  (
    | {
        readonly kind: 'operation';
        readonly resource: string;
        readonly operation: string;
        readonly ok: boolean;
        /** When the operation began, if the log says how long it took. */
        readonly begin: Instant;
      }
    /** The scheduler has calculated a transition. */
    | { readonly kind: 'input'; readonly transition: number; readonly file: string }
    | { readonly kind: 'transition-end'; readonly transition: number; readonly isComplete: boolean }
    /** Why the scheduler runs again. */
    | { readonly kind: 'cause' }
    | { readonly kind: 'membership' | 'fencing'; readonly target: string }
    | { readonly kind: 'dc' | 'problem' }
  );

type Details<Event extends HistoryEvent = HistoryEvent> = Event extends HistoryEvent
  ? Omit<Event, keyof EventBase>
  : never;

interface Recognizer {
  readonly pattern: RegExp;
  readonly read: (groups: readonly string[], line: LogLine) => Details | undefined;
}

const CHANGING_OPERATIONS = /^(start|stop|promote|demote|migrate_to|migrate_from)$/;

/** The resource is promoted or degraded, or the monitor was cancelled. The words differ between the releases. */
const HARMLESS_OUTCOMES =
  /^(?:promoted|master)\b(?! \(failed)|degraded|might fail soon|^cancelled|\(exit status 8\)/i;

function readOperation(
  line: LogLine,
  {
    operation,
    resource,
    outcome,
    duration,
  }: Readonly<Record<'operation' | 'resource' | 'outcome' | 'duration', string>>,
): Details | undefined {
  const ok = /^ok\b/i.test(outcome);
  if (!CHANGING_OPERATIONS.test(operation)) {
    // Pacemaker logs a failed monitor as a notice. It calls the first check of a resource a probe.
    const isPacemakerMonitor = operation === 'monitor' && line.daemon === 'pacemaker-controld';
    const isUnexpected = isPacemakerMonitor || line.level === 'warning' || line.level === 'error';
    if (ok || !isUnexpected || HARMLESS_OUTCOMES.test(outcome)) return undefined;
  }
  return { kind: 'operation', resource, operation, ok, begin: instant(line.time - Number(duration)) };
}

const RECOGNIZERS: readonly Recognizer[] = [
  {
    pattern: /^Calculated transition (\d+).*saving inputs in (\S+)/,
    read: ([transition = '', file = '']) => ({ kind: 'input', transition: Number(transition), file }),
  },
  {
    pattern: /^transition (\d+) is (\w+)/,
    read: ([transition = '', verdict]) => ({
      kind: 'transition-end',
      transition: Number(transition),
      isComplete: verdict === 'complete',
    }),
  },
  {
    // Pacemaker: Transition 5 (Complete=3, Pending=0, …): Complete
    pattern: /^Transition (\d+) \(.*\): (\w+)/,
    read: ([transition = '', verdict]) => ({
      kind: 'transition-end',
      transition: Number(transition),
      isComplete: verdict === 'Complete',
    }),
  },
  {
    pattern: /^new transition requested: |^Transition \d+ (?:action .* )?aborted/,
    read: () => ({ kind: 'cause' }),
  },
  {
    pattern: /^node (\S+) has left the cluster|^Node (\S+) state is now /,
    read: ([ours, pacemaker]) => ({ kind: 'membership', target: ours ?? pacemaker ?? '' }),
  },
  { pattern: /^this node is the DC|^the DC is |^lost the DC|^Set DC to /, read: () => ({ kind: 'dc' }) },
  {
    pattern:
      /^(?:requesting fencing|fencing|(?:reboot|off|on)) of (\S+)|^(?:Operation|Peer|Requesting fencing).*(?:targeting |Peer )(\S+)/,
    read: ([ours, pacemaker]) => ({ kind: 'fencing', target: ours ?? pacemaker ?? '' }),
  },
  {
    pattern: /^(\w+) of (\S+): (.*) after (\d+) ms$/,
    read: ([operation = '', resource = '', outcome = '', duration = '0'], line) =>
      readOperation(line, { operation, resource, outcome, duration }),
  },
  {
    // Pacemaker: Result of start operation for web on node1: ok
    pattern: /^Result of (\w+) operation for (\S+) on \S+: (.*)/,
    read: ([operation = '', resource = '', outcome = ''], line) =>
      readOperation(line, { operation, resource, outcome, duration: '0' }),
  },
];

const PROBLEM_LEVELS: ReadonlySet<string> = new Set(['error', 'crit', 'emerg', 'alert']);

function recognizeEvent(line: LogLine): HistoryEvent | undefined {
  const { time, node, message, level } = line;
  for (const { pattern, read } of RECOGNIZERS) {
    const match = pattern.exec(message);
    if (match === null) continue;
    const details = read(match.slice(1), line);
    return details && { time, node, text: message, ...details };
  }
  return PROBLEM_LEVELS.has(level) ? { time, node, text: message, kind: 'problem' } : undefined;
}

/** Nodes log some events all at the same time: these count once. */
const SAME_EVENT_MS = 3000;

export function listEvents(lines: readonly LogLine[]): readonly HistoryEvent[] {
  const lastTimes = new Map<string, Instant>();
  return lines.flatMap(line => {
    const event = recognizeEvent(line);
    if (event === undefined) return [];
    if (event.kind === 'operation' || event.kind === 'input') return event;
    const lastTime = lastTimes.get(event.text);
    lastTimes.set(event.text, event.time);
    return lastTime !== undefined && event.time - lastTime < SAME_EVENT_MS ? [] : event;
  });
}
