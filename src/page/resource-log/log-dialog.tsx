/** The log of a resource. An answer passes through all nodes, so only an action of the user requests one: the dialog never polls. */
import { type ReactNode, useEffect, useState } from 'react';
import type { ResourceLogReply } from '../../core/api/inventory.ts';
import { describeEmptyLog, describeLog } from '../../core/report/log-text.ts';
import { backend, useLive } from '../data/live.ts';
import { Button, Choice } from '../parts/controls.tsx';
import { Dialog } from '../parts/dialog.tsx';

interface Place {
  readonly resource: string;
  readonly node?: string | undefined;
}

interface Outcome {
  readonly place: Place;
  readonly log?: ResourceLogReply;
  readonly error?: string;
}

/** A node refuses a second request while it reads a log, so each request waits for the one before it. */
let lastRequest: Promise<unknown> = Promise.resolve();

/** Requests the log once for each new object `place`. Returns nothing while that request is pending. */
function useLog(place: Place): Outcome | undefined {
  const [outcome, setOutcome] = useState<Outcome>();
  useEffect(() => {
    let isWanted = true;
    lastRequest = lastRequest.then(async () => {
      if (!isWanted) return;
      const line = `GET resources/${encodeURIComponent(place.resource)}/log`;
      const query = place.node ? { node: place.node } : {};
      await backend.request<ResourceLogReply>(line, { query }).then(
        log => setOutcome({ place, log }),
        (error: Error) => setOutcome({ place, error: error.message }),
      );
    });
    return () => {
      isWanted = false;
    };
  }, [place]);
  return outcome?.place === place ? outcome : undefined;
}

export function LogDialog(requested: Place): ReactNode {
  const nodes = useLive().overview?.nodes.map(({ name }) => name) ?? [];
  const [place, setPlace] = useState(requested);
  const { log, error } = useLog(place) ?? {};

  // Only the answer for the whole group lists its members.
  const [members, setMembers] = useState<readonly string[]>([]);
  if (log !== undefined && log.members.length > members.length) setMembers(log.members);

  const shown = { resource: log?.resource ?? place.resource, node: log?.node ?? place.node ?? '' };
  return (
    <Dialog title={`Log of ${requested.resource}`}>
      <div className="resource-log">
        {members.length > 1 && (
          <Choice
            label="Resource"
            options={members.map(member => [member, member])}
            value={shown.resource}
            onChange={({ target }) => setPlace({ ...shown, resource: target.value })}
          />
        )}
        <Choice
          label="Node"
          options={[...(shown.node === '' ? [''] : []), ...nodes].map(name => [name, name || '…'])}
          value={shown.node}
          onChange={({ target }) => setPlace({ ...shown, node: target.value })}
        />
        <Button onClick={() => setPlace({ ...shown })}>Read again</Button>
      </div>
      {error === undefined ? (
        <p role="status">{log ? describeAnswer(log) : 'Reading …'}</p>
      ) : (
        <p role="alert">No log: {error}.</p>
      )}
      {log !== undefined && log.lines.length > 0 && <Lines lines={log.lines} />}
    </Dialog>
  );
}

function describeAnswer(log: ResourceLogReply): string {
  const unit = log.unit ?? undefined;
  const remark = log.lines.length === 0 ? describeEmptyLog(unit) : 'Known secrets are masked.';
  return `${describeLog({ ...log, unit })}. ${remark}`;
}

const TIME_FORMAT = new Intl.DateTimeFormat(undefined, {
  month: 'short',
  day: 'numeric',
  hour: '2-digit',
  minute: '2-digit',
  second: '2-digit',
  hourCycle: 'h23',
});

/** The error is usually in the last lines. */
const scrollToEnd = (box: HTMLElement | null): void => box?.scrollTo(0, box.scrollHeight);

const Lines = ({ lines }: Pick<ResourceLogReply, 'lines'>): ReactNode => (
  // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it
  <section className="log-lines" aria-label="Lines of the log" tabIndex={0} ref={scrollToEnd}>
    {lines.map(({ time, text }, i) => {
      const shownTime = TIME_FORMAT.format(new Date(time));
      const isNewTime = lines[i - 1]?.time.slice(0, 19) !== time.slice(0, 19);
      return (
        // biome-ignore lint/suspicious/noArrayIndexKey: lines can be equal, and their order never changes
        <div key={i}>
          {isNewTime && <time dateTime={time}>{shownTime}</time>}
          <code>{text || ' '}</code>
        </div>
      );
    })}
  </section>
);
