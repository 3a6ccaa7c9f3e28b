/** Hooks that request data, and request it again when the cluster changes. */
import { useEffect, useEffectEvent, useRef, useState } from 'react';
import type { JournalEntry } from '../../planning/history/history-entries.ts';
import type { Argument, Kind, Result } from '../../planning/planner.ts';
import { type Snapshot, takeSnapshot } from './draft.ts';
import { backend, type RequestOptions, useConfigurationVersion, useLive } from './live.ts';

export interface Reply<Answer> {
  /** The last answer to the same question, also while a newer one is computed. */
  readonly answer?: Answer | undefined;
  readonly error?: string | undefined;
}

/** In a busy cluster, a repeated question uses at most a tenth of the time. */
const PAUSE_FACTOR = 9;
const MAX_PAUSE_MS = 2000;

/** Calls `load` at once for a new key, and after the previous call for a new revision. */
function useLoaded<Answer>(
  key: string | undefined,
  revision: unknown,
  load: () => Promise<Answer>,
): Reply<Answer> {
  const [state, setState] = useState<Reply<Answer> & { readonly key?: string }>({});
  const last = useRef({ key: '', revision, isBusy: false });
  const [, wake] = useState({});
  useEffect(() => {
    if (
      key === undefined ||
      (key === last.current.key && (last.current.isBusy || revision === last.current.revision))
    )
      return;
    const [call, startedAt] = [{ key, revision, isBusy: true }, performance.now()];
    last.current = call;
    const release = (): void => {
      call.isBusy = false;
      wake({});
    };
    const finish = (reply: Reply<Answer>): void => {
      if (last.current !== call) return;
      setState({ key, ...reply });
      setTimeout(release, Math.min(PAUSE_FACTOR * (performance.now() - startedAt), MAX_PAUSE_MS));
    };
    load().then(
      answer => finish({ answer }),
      (error: Error) => finish({ error: error.message }),
    );
  });
  return state.key === key ? state : {};
}

/** These answers do not depend on the status. */
const CONFIGURATION_KINDS: readonly Kind[] = ['edit', 'objects', 'text'];

/** Queries the scheduler. Without an argument, there is no answer. */
export function usePlanner<Name extends Kind>(
  kind: Name,
  argument: Argument<Name> | undefined,
): Reply<Result<Name>> {
  const [configuration, { overview, connection, clockOffsetMs }] = [useConfigurationVersion(), useLive()];
  const status = `${overview?.version} ${clockOffsetMs}`;
  const revision = `${CONFIGURATION_KINDS.includes(kind) ? configuration : status} ${connection}`;
  return useLoaded(JSON.stringify(argument), revision, () => backend.query(kind, argument as Argument<Name>));
}

export function useRequest<Answer>(
  line: string | undefined,
  revision?: string | number,
  options?: RequestOptions,
): Reply<Answer> {
  const key = line && `${line} ${JSON.stringify(options)}`;
  return useLoaded(key, `${revision} ${useLive().connection}`, () =>
    backend.request<Answer>(line ?? '', options),
  );
}

/** The draft at the time when a dialog opened. The commits of other users do not change it. Pass it to `showEdit`. */
export function useSnapshot(): Reply<Snapshot> {
  const [reply, setReply] = useState<Reply<Snapshot>>({});
  useEffect(() => {
    takeSnapshot().then(
      answer => setReply({ answer }),
      (error: Error) => setReply({ error: error.message }),
    );
  }, []);
  return reply;
}

export const useHistory = (): Reply<readonly JournalEntry[]> => useRequest('GET history', useLive().revision);

/**
 * Sends many questions one by one, so that other questions pass between them. Returns the answers so far. The series begins
 * again for a new key, a new configuration or a changed node.
 */
export function useSeries<Name extends Kind>(
  kind: Name,
  key: string,
  list: () => readonly Argument<Name>[],
): readonly Result<Name>[] {
  const fullKey = `${useConfigurationVersion()} ${useLive().overview?.nodes.map(({ state }) => state)} ${key}`;
  const [state, setState] = useState({ key: '', answers: [] as readonly Result<Name>[] });
  const listArguments = useEffectEvent(list);
  useEffect(() => {
    const controller = new AbortController();
    const run = async (): Promise<void> => {
      const answers: Result<Name>[] = [];
      for (const argument of listArguments()) {
        answers.push(await backend.query(kind, argument));
        controller.signal.throwIfAborted();
        setState({ key: fullKey, answers: [...answers] });
      }
    };
    run().catch(() => undefined);
    return () => controller.abort();
  }, [kind, fullKey]);
  return state.key === fullKey ? state.answers : [];
}

const TYPING_PAUSE_MS = 250;

/** The value, after it has not changed for a moment. */
export function useSettled<Value>(value: Value): Value {
  const [settled, setSettled] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(value), TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [value]);
  return settled;
}
