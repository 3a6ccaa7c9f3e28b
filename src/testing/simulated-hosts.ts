/** Hosts for tests: files in memory, and the answers that a test gives to other commands. */
import type { CommandRunner, HostCommand, HostResult } from '../system/ssh/host-command.ts';

/** Returns the output of a command, a result, or nothing for a command without output. */
type Answer = (host: string, command: HostCommand) => string | HostResult | undefined;

const fail = (errors: string): HostResult => ({ status: 1, output: '', errors });

export class SimulatedHosts {
  /** The content of each file, by `HOST:PATH`. The shells on several hosts can share one map. */
  files = new Map<string, string>();
  /** The commands that are neither reads nor writes of files, as `HOST: SCRIPT`. */
  readonly commands: string[] = [];
  readonly #localHost: string;
  readonly #answer: Answer;
  readonly #canResolveNames: boolean;

  constructor(localHost: string, answer: Answer = () => undefined, { canResolveNames = false } = {}) {
    this.#localHost = localHost;
    this.#answer = answer;
    this.#canResolveNames = canResolveNames;
  }

  readonly runCommand: CommandRunner = async command => {
    const { host = this.#localHost, script, input = '' } = command;
    const [, readPath] = /^cat -- '([^']+)'$/.exec(script) ?? [];
    if (readPath !== undefined) {
      const output = this.files.get(`${host}:${readPath}`);
      return output === undefined ? fail('No such file or directory') : { status: 0, output, errors: '' };
    }
    const [, writtenPath] = /^file='([^']+)'\nreplace_file/.exec(script) ?? [];
    if (writtenPath !== undefined) {
      this.files.set(`${host}:${writtenPath}`, input.toString());
      return { status: 0, output: '', errors: '' };
    }
    if (script.startsWith('uname -n')) {
      const names = this.#canResolveNames ? [...script.matchAll(/'([^']+)'/g)].map(([, name]) => name) : [];
      return { status: 0, output: `${[this.#localHost, ...names].join('\n')}\n`, errors: '' };
    }
    this.commands.push(`${host}: ${script}`);
    const answer = this.#answer(host, command) ?? '';
    return typeof answer === 'string' ? { status: 0, output: answer, errors: '' } : answer;
  };
}
