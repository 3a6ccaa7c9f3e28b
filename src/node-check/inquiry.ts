/** Puts the questions of `scripts/questions.sh` to one host. Those of one turn of the event loop share a script, and each is put only once. */
import { type HostAccess, runOnHost } from '../observation/host-access.ts';
import type { ClusterHost } from '../planning/procedures/setup/operations.ts';
import { describeFailure, quoteForShell } from '../system/ssh/host-command.ts';
import { formatShellCall, readShellFile } from '../system/ssh/shell-files.ts';
import { limitTime } from '../system/time-limit.ts';

export type Question =
  | (
      | 'locate'
      | 'program'
      | 'search_path'
      | 'text'
      | 'mounts'
      | 'key'
      | 'bus'
      | 'outputs'
      | 'entries'
      | 'folder'
    )
  | (
      | 'secret'
      | 'image'
      | 'disk'
      | 'mount_point'
      | 'addresses'
      | 'answers_arp'
      | 'metadata'
      | 'nginx'
      | 'haproxy'
      | 'apache'
    );

/** One program answers these for many words. */
type SharedQuestion = 'load_states' | 'entries' | 'status' | 'digest' | 'room' | 'access';

export const QUESTION_SECONDS = 20;
/** A disk that hangs would cost that time for each of its paths. */
const MAX_TIMEOUTS = 3;
/** Far below the limit for the arguments of a program. */
const MAX_SHARED_WORDS = 500;
const SEPARATOR = '\n-- crm: answer --\n';
const TIMEOUT = '\n-- crm: timeout --\n';

interface InquiryOptions {
  /** The folders that the cluster mounts. */
  readonly storage: readonly string[];
  readonly loginSeconds?: number;
}

interface Pending {
  /** The function, and the arguments before `word`. */
  readonly call: string;
  /** The last argument of a question that shares its call with others. */
  readonly word: string | undefined;
  readonly subject: string;
  readonly resolve: (answer: string) => void;
}

/** The questions of one line of the script. */
type Line = readonly Pending[];

export class Inquiry {
  /** Why some answers are missing. */
  readonly failures = new Set<string>();
  readonly #access: HostAccess;
  readonly #host: ClusterHost;
  readonly #options: InquiryOptions;
  readonly #answers = new Map<string, Promise<string>>();
  readonly #pending: Pending[] = [];
  #timeouts = 0;

  constructor(access: HostAccess, host: ClusterHost, options: InquiryOptions) {
    this.#access = access;
    this.#host = host;
    this.#options = options;
  }

  isOnStorage(path: string): boolean {
    return this.#options.storage.some(folder => `${path}/`.startsWith(`${folder}/`));
  }

  /** The answer has no end of its last line. It is empty after a failure. */
  ask(question: Question, ...words: readonly string[]): Promise<string> {
    return this.#enqueue(question, words, undefined);
  }

  /** The last word joins those of other calls that agree in the rest. The answer is that for all of them. */
  askTogether(question: SharedQuestion, ...words: readonly string[]): Promise<string> {
    return this.#enqueue(question, words.slice(0, -1), words.at(-1));
  }

  #enqueue(question: string, words: readonly string[], word: string | undefined): Promise<string> {
    const call = [`ask_${question}`, ...words.map(quoteForShell)].join(' ');
    const id = `${call}\n${word}`;
    const answer =
      this.#answers.get(id) ??
      new Promise<string>(resolve => {
        const subject = nameSubject(question, word === undefined ? words : [word]);
        if (this.#pending.push({ call, word, subject, resolve }) === 1)
          setImmediate(() => this.#send(shareLines(this.#pending.splice(0))));
      });
    this.#answers.set(id, answer);
    return answer;
  }

  /** All lines share one time limit. A question has hung only if it had all of that time for itself. */
  async #send(all: readonly Line[]): Promise<void> {
    let lines = all;
    while (lines.length > 0 && this.#timeouts < MAX_TIMEOUTS) {
      const output = await this.#run(lines);
      const answers = output.split(SEPARATOR).slice(0, -1);
      for (const [i, answer] of answers.entries())
        for (const { resolve } of lines[i] ?? []) resolve(answer.replace(/\n$/, ''));
      const [first, ...others] = lines[0] ?? [];
      lines = lines.slice(answers.length);
      if (!output.endsWith(TIMEOUT)) break;
      const [slow = [], ...rest] = lines;
      lines = [...slow.map(pending => [pending]), ...rest];
      if (answers.length > 0 || others.length > 0 || first === undefined) continue;
      this.#timeouts += 1;
      this.failures.add(`no answer about ${first.subject} within ${QUESTION_SECONDS} s`);
      first.resolve('');
      lines = rest;
    }
    for (const { resolve } of lines.flat()) resolve('');
  }

  /** The questions are the input: a list of processes would show the key, and arguments have a limit. */
  async #run(lines: readonly Line[]): Promise<string> {
    const { storage, ...limits } = this.#options;
    const calls = lines.map(line => {
      const words = line.flatMap(({ word }) => (word === undefined ? [] : quoteForShell(word)));
      return `${[line[0]?.call, ...words].join(' ')}; printf %s '${SEPARATOR}'`;
    });
    const preparation = ['prepare', ...storage.map(quoteForShell)].join(' ');
    const result = await runOnHost(this.#access, this.#host, {
      script: formatShellCall('node-check/scripts/ask.sh', ...limitTime(QUESTION_SECONDS, ['sh'])),
      operation: { kind: 'inquire' },
      input: [
        '{',
        readShellFile('node-check/scripts/questions.sh'),
        preparation,
        ...calls,
        '} </dev/null | cat\n',
      ].join('\n'),
      ...limits,
    });
    if (result.status !== 0) this.failures.add(describeFailure({ ...result, output: '' }));
    return result.output;
  }
}

/**
 * Names the subject of a question in a message that is stored.
 * A word of a command can be a password, so only the questions about known paths name theirs.
 */
function nameSubject(question: string, words: readonly string[]): string {
  if (question === 'bus' || question === 'load_states') return 'the units of systemd';
  const path = words.find(word => word.startsWith('/'));
  if (question === 'locate') return `a path in ${path?.match(/^(?:\/[^/]*){1,2}(?=\/)/)?.[0] ?? '/'}`;
  return path ?? words[0] ?? question;
}

function shareLines(pending: readonly Pending[]): readonly Line[] {
  const groups = Map.groupBy(pending, entry => (entry.word === undefined ? entry : entry.call));
  return [...groups.values()].flatMap(group => [
    ...Map.groupBy(group, (_, i) => Math.floor(i / MAX_SHARED_WORDS)).values(),
  ]);
}
