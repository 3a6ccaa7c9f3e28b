/**
 * Shows the present step of a command that works on the hosts, and has printed nothing for a while. On a loaded host, `crm cluster join`
 * needs minutes, and a person cannot tell that from a hang. Only a terminal gets these lines, so no script has to expect them.
 */
import type { HostCommand } from '../../system/ssh/host-command.ts';
import type { ShellIo } from './session.ts';

const TICK_MS = 1000;
/** Counts only the time with a running step, so a question or an idle shell gets no line. */
const SILENT_TICKS = 10;

function describeStep({ purpose, operation }: HostCommand): string {
  if (purpose !== undefined) return purpose;
  if (operation === undefined) return 'run a command';
  return ['observe', 'inquire'].includes(operation.kind)
    ? 'read the state'
    : operation.kind.replaceAll('-', ' ');
}

function describeSteps(commands: readonly HostCommand[]): string {
  const listHosts = (same: readonly HostCommand[]): string =>
    [...new Set(same.map(({ host }) => host ?? 'this host'))].join(', ');
  return [...Map.groupBy(commands, describeStep)]
    .map(([step, same]) => `${step} on ${listHosts(same)}`)
    .join('; ');
}

/** An editor and the question for a password use the terminal themselves. */
const needsTerminal = ({ usesTerminal, passwordLogin }: HostCommand): boolean =>
  usesTerminal === true || passwordLogin !== undefined;

export function showPresentStep(io: ShellIo): ShellIo {
  const running = new Set<HostCommand>();
  let silentTicks = 0;
  let shown = '';

  const tick = (): void => {
    const commands = [...running];
    if (commands.length === 0 || commands.some(needsTerminal)) return;

    silentTicks += 1;
    const text = describeSteps(commands);
    if (silentTicks < SILENT_TICKS || text === shown) return;
    io.writeError(`INFO: present step: ${text}\n`);
    shown = text;
    silentTicks = 0;
  };
  setInterval(tick, TICK_MS).unref();

  const watchOutput = (write: (text: string) => void) => (text: string) => {
    silentTicks = 0;
    shown = '';
    write(text);
  };

  return {
    ...io,
    writeOutput: watchOutput(io.writeOutput),
    writeError: watchOutput(io.writeError),
    runCommand: command => {
      // The hosts of one step can share its object.
      const entry = { ...command };
      running.add(entry);
      return io.runCommand(command).finally(() => running.delete(entry));
    },
  };
}
