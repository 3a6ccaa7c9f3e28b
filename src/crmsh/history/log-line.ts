import { type Instant, instant } from '../../core/base/time.ts';
import { MONTH_NAMES } from '../../core/model/calendar.ts';

export interface LogLine {
  readonly time: Instant;
  readonly node: string;
  readonly daemon: string;
  readonly level: string;
  readonly message: string;
  /** The whole line. */
  readonly text: string;
}

/** `Dec 17 12:30:58.912 node1 pacemakerd [30980] (main) notice: ready`, or without milliseconds, as in the journal. */
const LINE =
  /^([A-Z][a-z]{2}) +(\d{1,2}) (\d{2}):(\d{2}):(\d{2})(?:\.(\d{3}))? (\S+) ([\w.-]+) *\[\d+\]:? *(?:\(\S+\))?\s*(\w+): (.*)$/;

/** Parses a line of Pacemaker's log, or of ours. The year is the last one in which the time is not after `end`. */
export function parseLogLine(text: string, end: Instant): LogLine | undefined {
  const match = LINE.exec(text);
  if (match === null) return undefined;
  const [
    ,
    month = '',
    day,
    hour,
    minute,
    second,
    milliseconds = '0',
    node = '',
    daemon = '',
    level = '',
    message = '',
  ] = match;
  const time = new Date(end);
  time.setMonth(MONTH_NAMES.indexOf(month), Number(day));
  time.setHours(Number(hour), Number(minute), Number(second), Number(milliseconds));
  const MAX_CLOCK_DIFFERENCE_MS = 86_400_000;
  if (time.getTime() > end + MAX_CLOCK_DIFFERENCE_MS) time.setFullYear(time.getFullYear() - 1);
  return { time: instant(time.getTime()), node, daemon, level, message, text };
}
