/** The log of this node around an event, and a report for support. */
import { type ReactNode, useState } from 'react';
import type { LogExcerpt } from '../core/api/inventory.ts';
import { useLive } from './data/live.ts';
import { useRequest } from './data/queries.ts';
import { Command } from './parts/command.tsx';
import { Button, Choice, Empty, Pending, Sheet, saveFile, Tabs } from './parts/controls.tsx';
import { Dialog, dialogStore } from './parts/dialog.tsx';
import { useAbility } from './parts/permitted.tsx';
import { count, DAY_MS } from './parts/text.tsx';

const MINUTE_MS = 60_000;
const VIEWS = { notice: 'Notices', all: 'All lines' };
const IMPORTANT = /\b(?:notice|warning|error|crit): /;

interface EventTime {
  /** ISO 8601. */
  readonly time: string;
  readonly actions: readonly { readonly startMs: number; readonly durationMs: number }[];
}

const toQuery = (from: number, to: number) => ({
  from: new Date(from).toISOString(),
  to: new Date(to).toISOString(),
});

/** The time from a minute before the event to a minute after its last action. */
function findSpan({ time, actions }: EventTime): readonly [from: number, to: number] {
  const lengthMs = Math.max(0, ...actions.map(({ startMs, durationMs }) => startMs + durationMs));
  return [Date.parse(time) - MINUTE_MS, Date.parse(time) + lengthMs + MINUTE_MS];
}

export function EventLog(event: EventTime): ReactNode {
  const [isOpen, setOpen] = useState(false);
  const [{ login }, isPermitted] = [useLive(), useAbility('run-agents')];
  if (login === undefined || !isPermitted) return null;
  const report = <Button onClick={() => dialogStore.set(<ReportDialog {...event} />)}>Save a report…</Button>;
  if (isOpen) return <LogLines span={findSpan(event)} report={report} />;
  const tools = (
    <span className="actions">
      <Button onClick={() => setOpen(true)}>Show the log</Button>
      {report}
    </span>
  );
  return <Sheet title="Log" hint={tools} />;
}

interface LogLinesProps {
  readonly span: readonly [from: number, to: number];
  readonly report: ReactNode;
}

function LogLines({ span, report }: LogLinesProps): ReactNode {
  const { login, revision } = useLive();
  const { answer, error } = useRequest<LogExcerpt>('GET log', revision, { query: toQuery(...span) });
  const [view, setView] = useState('notice');
  const lines = answer?.lines.filter(line => view === 'all' || IMPORTANT.test(line)) ?? [];
  return (
    <Sheet
      title={answer === undefined ? 'Log' : `Log of ${answer.node}`}
      tools={<Tabs options={VIEWS} value={view} onChange={setView} />}
      hint={report}
    >
      {answer === undefined && <Pending error={error} />}
      {answer !== undefined && lines.length === 0 && (
        <Empty>This node has no such lines from that time.</Empty>
      )}
      {lines.length > 0 && (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it
        <pre className="log" tabIndex={0}>
          {lines.map(line => (view === 'all' ? line : shorten(line))).join('\n')}
        </pre>
      )}
      <footer>
        {answer !== undefined && answer.omitted > 0 && `${count(answer.omitted, 'earlier line')} left out. `}
        Each node has a log of its own.
        <span className="actions">
          {login?.peers.map(origin => (
            <Button key={origin} onClick={() => openOnNode(origin, login.ticket)}>
              Open on {new URL(origin).host}
            </Button>
          ))}
        </span>
      </footer>
    </Sheet>
  );
}

/** Keeps the time, the level and the message. */
const shorten = (line: string): string =>
  line.replace(/^\w{3} +\d+ ([\d:]{8}).*?\b(notice|warning|error|crit): /, (_, time, level) =>
    level === 'notice' ? `${time} ` : `${time} ${level}: `,
  );

function openOnNode(origin: string, ticket: string): void {
  const url = new URL(`/${location.search}`, origin);
  url.searchParams.set('key', ticket);
  open(url, '_blank', 'noopener');
}

const REPORT_SPANS = [
  [10 * MINUTE_MS, '10 minutes'],
  [60 * MINUTE_MS, 'one hour'],
  [DAY_MS, 'one day'],
] as const;

async function saveReport(query: Readonly<Record<string, string>>): Promise<void> {
  const response = await fetch(`/api/v1/report?${new URLSearchParams(query)}`);
  if (!response.ok) throw new Error((await response.json()).message);
  const name =
    /filename="(.+)"/.exec(response.headers.get('Content-Disposition') ?? '')?.[1] ?? 'report.tar.gz';
  saveFile({ name, text: await response.blob() });
}

function ReportDialog(event: EventTime): ReactNode {
  const [marginMs, setMargin] = useState<number>(REPORT_SPANS[0][0]);
  const [from, to] = findSpan(event);
  const query = toQuery(from + MINUTE_MS - marginMs, to - MINUTE_MS + marginMs);
  const [begin, end] = [query.from, query.to].map(time => time.replace(/\.\d+Z$/, 'Z'));
  return (
    <Dialog
      title="Save a report"
      manual="operating/troubleshooting.md"
      action="Save"
      onSubmit={() => saveReport(query)}
    >
      <Choice
        label="Before and after the event"
        options={REPORT_SPANS}
        onChange={({ target }) => setMargin(Number(target.value))}
      />
      <p>
        The archive has the logs, the configuration, the status and the scheduler’s inputs of this node.
        Passwords, tokens and keys are masked; it can contain other secrets.
      </p>
      <p className="hint">For all nodes and the system’s journal, run as root:</p>
      <Command text={`crm_report --from ${begin} --to ${end}`} />
    </Dialog>
  );
}
