/**
 * Decides by its options whether a command can run inside `pacemakerd`. A command stays outside if it runs the scheduler or an agent,
 * waits for the cluster, or uses files or the terminal of its caller. The lists name the allowed options, so a new one stays outside.
 */
import type { Command } from '../host/ipc/command-listener.ts';
import type { CommandLine, OptionDefinitions } from '../tools/shared/command-line.ts';

/**
 * - `process`: in a process of its own.
 * - `daemon`: inside `pacemakerd`.
 * - `daemon-in-turn`: there, in the queue of `query-turns.ts`. Its work grows with the CIB.
 * - `daemon-in-zone`: there, if the caller has the time zone of the daemon.
 * - `daemon-with-status`: there, if it has that zone. It computes the status of the cluster: see `status-queries.ts`.
 * - `daemon-if-small`: the same, but only for a small CIB. No agent needs this command, so it must not delay the daemon.
 */
export type Place =
  'process' | 'daemon' | 'daemon-in-turn' | 'daemon-in-zone' | 'daemon-with-status' | 'daemon-if-small';

export type FindPlace = (commandLine: CommandLine<OptionDefinitions>, command: Command) => Place;

/** Whether the command line has one of the commands, and no other options than these. Both lists are separated by blanks. */
function matches(
  { givenOptions }: CommandLine<OptionDefinitions>,
  { commands, options }: { readonly commands: string; readonly options: string },
): boolean {
  const commandNames = commands.split(' ');
  const allowedNames = [...commandNames, ...options.split(' ')];
  return (
    givenOptions.some(name => commandNames.includes(name)) &&
    givenOptions.every(name => allowedNames.includes(name))
  );
}

/** Options with which a tool uses files or the standard input of its caller, or connects as another user. */
const CALLER_OPTIONS: ReadonlySet<string> = new Set(['output-to', 'xml-file', 'xml-pipe', 'user']);

/** Places a tool that only sends requests: in the daemon, unless an option needs the caller's own process. */
export const placePlainTool: FindPlace = ({ givenOptions }) =>
  givenOptions.some(option => CALLER_OPTIONS.has(option)) ? 'process' : 'daemon';

export const placeCibCommand: FindPlace = (commandLine, command) => {
  const place = placePlainTool(commandLine, command);
  return place === 'daemon' && commandLine.givenOptions.includes('query') ? 'daemon-in-turn' : place;
};

const RESOURCE_CALLS_OF_AGENTS = [
  { commands: 'fail hint locate', options: 'resource node quiet' },
  { commands: 'get-parameter', options: 'meta utilization resource quiet' },
];

/**
 * `--move`, `--ban` and `--clear` are missing. After a crash of `pacemakerd`, its client repeats a command whose writes are repeatable.
 * A second `--move` would read a new status, and ban the node to which the first one has moved the resource.
 */
const RESOURCE_CALLS_OF_PEOPLE = [
  {
    commands:
      'list list-raw list-operations list-all-operations locate query-xml query-xml-raw get-parameter',
    options: 'resource node meta utilization element quiet output-as',
  },
  { commands: 'cleanup refresh', options: 'resource node operation interval force quiet output-as' },
  {
    commands: 'set-parameter delete-parameter',
    options: 'resource parameter-value meta utilization set-name nvpair force quiet output-as',
  },
];

export const placeResourceCommand: FindPlace = (commandLine, { environment }) => {
  if (RESOURCE_CALLS_OF_AGENTS.some(call => matches(commandLine, call))) return 'daemon-with-status';
  if (RESOURCE_CALLS_OF_PEOPLE.some(call => matches(commandLine, call))) return 'daemon-if-small';

  // crmsh requests the providers of each agent by a command of its own: 300 commands to list the agents of one provider.
  const { OCF_ROOT = '/usr/lib/ocf' } = environment;
  const listsProviders = matches(commandLine, {
    commands: 'list-ocf-providers list-ocf-alternatives',
    options: '',
  });
  return listsProviders && OCF_ROOT === '/usr/lib/ocf' ? 'daemon' : 'process';
};

const STATUS_CALL_OF_AGENTS = { commands: 'as-xml output-as', options: 'one-shot inactive' };

const STATUS_CALL_OF_PEOPLE = {
  commands: 'one-shot as-xml output-as',
  options:
    'quiet include exclude node resource group-by-node inactive failcounts operations timing-details tickets fence-history ' +
    'neg-locations show-node-attributes hide-headers show-detail show-description brief pending disable-ncurses',
};

export const placeStatusCommand: FindPlace = commandLine => {
  const {
    'output-as': format = 'console',
    'as-xml': isOldXml,
    'one-shot': isOneShot,
    include,
  } = commandLine.values;
  if (format !== 'console' && format !== 'text' && format !== 'xml') return 'process';

  const isXml = format === 'xml' || isOldXml === true;
  if (isXml && matches(commandLine, STATUS_CALL_OF_AGENTS)) return 'daemon-with-status';

  const endsByItself = isXml || isOneShot === true;
  // The section `health` needs the scheduler.
  const mayShowHealth = /health/i.test(String(include));
  return endsByItself && !mayShowHealth && matches(commandLine, STATUS_CALL_OF_PEOPLE)
    ? 'daemon-if-small'
    : 'process';
};

// The client of the next two tools gives up after a moment, and starts a process. So only queries may run here.

const ADMIN_QUERY = { commands: 'dc_lookup nodes pacemakerd', options: 'quiet bash-export output-as' };

export const placeAdminCommand: FindPlace = commandLine =>
  matches(commandLine, ADMIN_QUERY) ? 'daemon-in-zone' : 'process';

/** `--list` can wait for an agent. The query of the process then shares that call: see `fencer/device-queries.ts`. */
const FENCER_QUERY = {
  commands: 'list list-registered history last',
  options: 'as-node-id quiet verbose output-as',
};

export const placeFencerCommand: FindPlace = commandLine =>
  matches(commandLine, FENCER_QUERY) ? 'daemon-in-zone' : 'process';
