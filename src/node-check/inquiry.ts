/** Puts questions to one host. Those of one turn of the event loop share a script, and each is put only once. */

import type { HostAccess } from '../observation/host-access.ts';
import { runOnHost } from '../observation/host-access.ts';
import type { ClusterHost } from '../planning/procedures/setup/operations.ts';
import { describeFailure, quoteForShell } from '../system/ssh/host-command.ts';
import { LIBRARY, PREPARATION, type Question } from './question-scripts.ts';

const QUESTION_SECONDS = 20;
const SCRIPT_SECONDS = 120;
/** On a slow host. */
const QUESTIONS_PER_SECOND = 10;
const SEPARATOR = '\n-- crm: answer --\n';
const TIMEOUT = '-- crm: timeout --';

/** `timeout` kills its whole process group, and itself. So it also returns if a process cannot be killed, which then holds only the pipe of `$(…)` open. */
const ASK = `ask() {
  timeout -s KILL ${QUESTION_SECONDS} sh -c "$library"'; printf %s "$("$@")"' sh "$@" </dev/null
  [ $? != 137 ] || echo '${TIMEOUT}'
  printf '%s' '${SEPARATOR}'
}`;

/** A `timeout` process costs as much as one of these questions. They run no agent and no server, so they can be killed and repeated. */
const BRIEF_QUESTIONS: ReadonlySet<Question> = new Set(['unit', 'settings', 'program', 'form', 'file']);
const BATCH_SIZE = 10;
const BATCH_SECONDS = 2;

const ASK_IN_BATCH = `ask() { printf %s "$("$@")" '${SEPARATOR}'; }`;

/** Runs a batch of questions under one time limit. After a timeout, each question runs again alone, so the failure names the hanging question. */
const ASK_BATCH = `ask_batch() {
  if answers=$(timeout -s KILL ${BATCH_SECONDS} sh -c "$library; "${quoteForShell(ASK_IN_BATCH)}"; $1" </dev/null)
  then printf '%s\\n' "$answers"; else eval "$1"; fi
}`;

const formatBatches = (lines: readonly string[]): readonly string[] =>
  lines.flatMap((_, i) =>
    i % BATCH_SIZE === 0 ? `ask_batch ${quoteForShell(lines.slice(i, i + BATCH_SIZE).join('\n'))}` : [],
  );

interface InquiryOptions {
  /** The folders that the cluster mounts. */
  readonly storage: readonly string[];
  /** For the digests of a host that has no key of Corosync. */
  readonly key?: string | undefined;
  readonly loginSeconds?: number;
}

interface Pending {
  readonly question: Question;
  readonly line: string;
  readonly subject: string;
  readonly resolve: (answer: string) => void;
}

export class Inquiry {
  /** Why some answers are missing. */
  readonly failures = new Set<string>();
  readonly #session: HostAccess;
  readonly #host: ClusterHost;
  readonly #options: InquiryOptions;
  readonly #answers = new Map<string, Promise<string>>();
  readonly #pending: Pending[] = [];

  constructor(session: HostAccess, host: ClusterHost, options: InquiryOptions) {
    this.#session = session;
    this.#host = host;
    this.#options = options;
  }

  isOnStorage(path: string): boolean {
    return this.#options.storage.some(folder => `${path}/`.startsWith(`${folder}/`));
  }

  /** The answer is empty after a failure. */
  ask(question: Question, ...words: readonly string[]): Promise<string> {
    const line = ['ask', `ask_${question}`, ...words.map(quoteForShell)].join(' ');
    const answer =
      this.#answers.get(line) ??
      new Promise<string>(resolve => {
        const subject = words.find(word => word.startsWith('/')) ?? words[0] ?? question;
        if (this.#pending.push({ question, line, subject, resolve }) === 1) setImmediate(() => this.#send());
      });
    this.#answers.set(line, answer);
    return answer;
  }

  /** The script is the standard input: a list of processes would show the key, and arguments have a limit. */
  async #send(): Promise<void> {
    const { brief = [], others = [] } = Object.groupBy(this.#pending.splice(0), ({ question }) =>
      BRIEF_QUESTIONS.has(question) ? 'brief' : 'others',
    );
    const questions = [...brief, ...others];
    const { storage, key = '', ...limits } = this.#options;
    const input = [
      `exec 2>/dev/null; KEY=${quoteForShell(key)} library=${quoteForShell(LIBRARY)} STORAGE=`,
      // The folder can have a link in its path.
      ...storage.map(
        folder =>
          `folder=${quoteForShell(folder)}; STORAGE="$STORAGE|$folder|$(timeout -s KILL 2 readlink -m "$folder")"`,
      ),
      PREPARATION,
      ASK,
      ASK_BATCH,
      ...formatBatches(brief.map(({ line }) => line)),
      ...others.map(({ line }) => line),
    ].join('\n');
    const result = await runOnHost(this.#session, this.#host, {
      script: `exec sh -c 'eval "$(cat)"'`,
      operation: { kind: 'inquire' },
      input,
      timeoutSeconds: SCRIPT_SECONDS + Math.floor(questions.length / QUESTIONS_PER_SECOND),
      ...limits,
    });
    if (result.status !== 0) this.failures.add(describeFailure({ ...result, output: '' }));
    const answers = result.output.split(SEPARATOR).slice(0, -1);
    for (const [i, { subject, resolve }] of questions.entries()) {
      const isLate = answers[i]?.includes(TIMEOUT);
      if (isLate) this.failures.add(`no answer about ${subject} within ${QUESTION_SECONDS} s`);
      resolve(isLate ? '' : (answers[i] ?? '').trim());
    }
  }
}
