/** Fake hosts without a cluster, whose answers a test can replace. A host exists from its first command on. */

import type { CommandRunner, HostCommand } from '../../../src/system/ssh/host-command.ts';
import { FakeHost, FakeHosts } from './fake-hosts.ts';
import type { Answer } from './fake-operations.ts';

/** Returns nothing to leave the command to the fake. */
type Replacement = (host: string, command: HostCommand) => Answer;

const FILES_AND_NAMES = ['read-file', 'write-file', 'resolve-names'];

export class SimulatedHosts extends FakeHosts {
  /** As `HOST: SCRIPT`. Those for files and names are neither listed nor replaced. */
  readonly commands: string[] = [];
  readonly runCommand: CommandRunner;
  readonly #hosts = new Map<string, FakeHost>();

  constructor(localHost: string, replace: Replacement = () => undefined) {
    super([]);
    this.runCommand = async command => {
      const { host = localHost, script, operation } = command;
      if (FILES_AND_NAMES.includes(operation?.kind)) return this.execute(command, localHost);
      this.commands.push(`${host}: ${script}`);
      const answer = replace(host, command) ?? this.execute(command, localHost);
      return typeof answer === 'string' ? { status: 0, output: answer, errors: '' } : answer;
    };
  }

  override host(name: string): FakeHost {
    if (!this.#hosts.has(name)) this.#hosts.set(name, new FakeHost(name));
    return this.#hosts.get(name);
  }
}
