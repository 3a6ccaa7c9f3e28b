/**
 * Selects the services of a host that can matter for a copy. Reading a whole unit costs a process, and a host has 50 to 200 services.
 * One `systemctl show` has an *outline* of each. A service is left out only if its outline proves that it has no part in the start of a server.
 */
import { runSystemctl } from '../agents/systemd.ts';

export const PULLING = ['Wants', 'Requires', 'BindsTo'];

/** Each name and each command that `units.ts` takes for those of a server has one of these words. */
const MENTIONS_SERVER = /postgres|postmaster|pg_ctl/;

interface Outline {
  /** With the aliases. */
  readonly names: readonly string[];
  readonly mainPid: number;
  readonly pulled: readonly string[];
  readonly mentionsServer: boolean;
}

function parseOutline(text: string): Outline {
  const listLines = (key: string): readonly string[] => text.match(new RegExp(`(?<=^${key}=).*`, 'gm')) ?? [];
  // systemd quotes a name with a backslash.
  const listWords = (key: string): readonly string[] =>
    listLines(key)
      .join(' ')
      .replaceAll('\\\\', '\\')
      .match(/[^\s"]+/g) ?? [];

  return {
    names: listWords('Names'),
    mainPid: Number(listLines('MainPID')[0]),
    pulled: PULLING.flatMap(listWords),
    // A command can have several lines.
    mentionsServer: MENTIONS_SERVER.test(text),
  };
}

function readOutlines(names: readonly string[]): readonly Outline[] {
  const properties = ['Names', 'MainPID', 'ExecStart', ...PULLING].join();
  const { status, stdout } = runSystemctl('show', '-p', properties, '--', ...names);
  const outlines = status === 0 ? stdout.split('\n\n').map(parseOutline) : [];

  // An empty line in a command splits the outline of its unit.
  const isWhole = ({ names, mainPid }: Outline): boolean => names.length > 0 && !Number.isNaN(mainPid);
  return outlines.every(isWhole) ? outlines : [];
}

interface Clues {
  /** The process of the running server. */
  readonly pid: number | undefined;
  /** The units that are known to have started it. */
  readonly known: readonly string[];
}

/** The services that may start a server, and those that pull one of them in. */
export function selectPossibleStarters(names: readonly string[], { pid, known }: Clues): readonly string[] {
  if (names.length === 0) return [];

  const outlines = readOutlines(names);
  const mayStart = (outline: Outline): boolean =>
    outline.mentionsServer || outline.mainPid === pid || outline.names.some(name => known.includes(name));
  const harmless = outlines.filter(outline => !mayStart(outline));
  const harmlessNames = new Set(harmless.flatMap(outline => outline.names));
  const suspects = names.filter(name => !harmlessNames.has(name));

  const unrelated = harmless.filter(({ pulled }) => !pulled.some(name => suspects.includes(name)));
  const unrelatedNames = new Set(unrelated.flatMap(outline => outline.names));
  // `readUnits` needs one unit that exists, to tell a broken `busctl` from a file with an invalid name.
  return names.filter((name, i) => i === 0 || !unrelatedNames.has(name));
}
