/**
 * A shell on another host that runs one script after the other. Each ssh command costs a client, a child of sshd, and the start-up files of
 * the login shell, which can take longer than the script.
 *
 * The reply to a script is `OUTPUT mark STATUS mark ERRORS mark LATE-OUTPUT mark`. The mark is random, so no file of the host contains it.
 */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { type HostResult, quoteForShell, UNKNOWN_STATUS } from './host-command.ts';
import { type AccountIds, DEFAULT_TIMEOUT_SECONDS, MAX_OUTPUT_BYTES } from './run-program.ts';

export interface ShellRequest {
  readonly script: string;
  readonly input: string;
  readonly timeoutSeconds: number | undefined;
}

const MARKS_PER_REPLY = 4;

/** As after a command of its own, the reply ends only when each child of the script has closed its output. So none writes into the next reply. */
const formatRequest = ({ script, input }: ShellRequest, mark: string): string => `{
errors=$(printf %s ${quoteForShell(input)} | sh -c ${quoteForShell(script)} 2>&1 >&3 3>&-)
printf '${mark}%s${mark}%s${mark}' "$?" "$errors"
} 3>&1 | cat; printf ${mark}
`;

export class OpenShell {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #mark = randomUUID();
  #output = '';
  /** Those of ssh and of the login shell. */
  #errors = '';
  #finish: ((result: HostResult) => void) | undefined;
  #isClosed = false;

  /** After `opening`, the program must pass its input to `sh`. */
  constructor([program = '', ...args]: readonly string[], opening: string, ids: AccountIds = {}) {
    this.#child = spawn(program, args, ids);
    const { stdin, stdout, stderr } = this.#child;
    stdout.setEncoding('utf8').on('data', text => this.#receive(text));
    stderr.setEncoding('utf8').on('data', text => {
      this.#errors += text;
      this.#enforceSizeLimit();
    });
    this.#child.on('error', error => this.close(`${error.message}\n`));
    this.#child.on('close', () => this.close());

    // The end of the program reports the reason.
    stdin.on('error', () => undefined);
    stdin.write(opening);
  }

  get isIdle(): boolean {
    return !this.#isClosed && this.#finish === undefined;
  }

  /** The shell must be idle. Never rejects: a timeout closes the shell, because the script can still be running there. */
  async run(request: ShellRequest): Promise<HostResult> {
    const { timeoutSeconds = DEFAULT_TIMEOUT_SECONDS } = request;
    const { promise, resolve } = Promise.withResolvers<HostResult>();
    this.#finish = resolve;
    this.#child.stdin.write(formatRequest(request, this.#mark));

    const timer = setTimeout(
      () => this.close(`no result within ${timeoutSeconds} s\n`),
      timeoutSeconds * 1000,
    );
    const result = await promise;
    clearTimeout(timer);
    return result;
  }

  /** A running script gets an unknown result, with its output so far. */
  close(reason = ''): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    if (this.#child.pid !== undefined) this.#child.kill('SIGKILL');
    // The shared connection of ssh would keep the pipes open.
    for (const pipe of this.#child.stdio) pipe?.destroy();

    const [output = ''] = this.#output.split(this.#mark);
    this.#reply({ status: UNKNOWN_STATUS, output, errors: `${this.#errors}${reason}` });
  }

  #receive(text: string): void {
    this.#output += text;
    this.#enforceSizeLimit();
    if (!this.#output.endsWith(this.#mark)) return;

    const parts = this.#output.split(this.#mark);
    if (parts.length <= MARKS_PER_REPLY) return;
    const [output, status, errors = '', lateOutput] = parts;
    this.#reply({ status: Number(status), output: `${output}${lateOutput}`, errors });
  }

  #enforceSizeLimit(): void {
    if (this.#output.length + this.#errors.length > MAX_OUTPUT_BYTES)
      this.close('the command printed too much\n');
  }

  #reply(result: HostResult): void {
    this.#finish?.(result);
    this.#finish = undefined;
    this.#output = '';
    this.#errors = '';
  }
}
