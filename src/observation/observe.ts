/**
 * The one observation of a host. A probe reads one fact, and changes nothing. A command names the probes that it needs, and they
 * run as one script, whose output has a section for each.
 */

import type { ClusterHost } from '../planning/procedures/setup/operations.ts';
import { describeFailure, type HostResult } from '../system/ssh/host-command.ts';
import { type ClockOffset, PRINT_TIME, runWithClock } from './clock-offset.ts';
import type { HostAccess } from './host-access.ts';

export interface Probe<Fact> {
  readonly script: string;
  /** Gets an empty text if the host has not answered. */
  readonly read: (output: string) => Fact;
}

type Probes = Readonly<Record<string, Probe<unknown>>>;

export type FactsOf<Table extends Probes> = {
  readonly [Name in keyof Table]: ReturnType<Table[Name]['read']>;
};

export interface Observation<Table extends Probes> {
  readonly host: ClusterHost;
  readonly facts: FactsOf<Table>;
  /** Without the output, which can have a key. */
  readonly result: HostResult;
  /** Why the facts are incomplete. */
  readonly failure: string | undefined;
  readonly clockOffset: ClockOffset;
}

interface Options<Table> {
  /** The observation fails if the script of one of these probes does. */
  readonly required?: readonly (keyof Table)[];
  readonly timeoutSeconds?: number;
  readonly loginSeconds?: number;
  /** Saves two programs, if `clockOffset` is not needed. */
  readonly skipsClock?: boolean;
}

/** The time limits for advice beside a command: a host that is off must not hold that command up for long. */
export const GLANCE = { loginSeconds: 15, timeoutSeconds: 40 };

export const formatHeading = (name: string): string => `\n-- crm: ${name} --\n`;

export async function observeHost<Table extends Probes>(
  session: HostAccess,
  host: ClusterHost,
  probes: Table,
  { required = [], skipsClock = false, ...limits }: Options<NoInfer<Table>> = {},
): Promise<Observation<Table>> {
  const sections = Object.entries(probes).map(
    ([name, { script }]) =>
      `printf '${formatHeading(name)}'; {\n${script}\n} ${required.includes(name) ? '|| exit 1' : '2>/dev/null'}`,
  );
  const title = `# observe ${Object.keys(probes).join(' ')}`;
  const time = skipsClock ? ':' : PRINT_TIME;
  const script = [title, time, ...sections, `printf '${formatHeading('end')}'`, time].join('\n');
  const operation = { kind: 'observe', probes: Object.keys(probes) };
  const { clockOffset, output, status, errors } = await runWithClock(session, host, {
    script,
    operation,
    ...limits,
  });
  const parts = output.split(new RegExp(formatHeading('(\\w+)')));
  const texts = new Map(parts.flatMap((name, i) => (i % 2 === 1 ? [[name, parts[i + 1]]] : [])));
  const facts = Object.fromEntries(
    Object.entries(probes).map(([name, { read }]) => [name, read(texts.get(name) ?? '')]),
  ) as FactsOf<Table>;
  const result = { status, errors, output: '' };
  return { host, facts, result, failure: status === 0 ? undefined : describeFailure(result), clockOffset };
}

/** All at the same time. The results have the order of the hosts. */
export const observeHosts = <Table extends Probes>(
  session: HostAccess,
  hosts: readonly ClusterHost[],
  probes: Table,
  options?: Options<NoInfer<Table>>,
): Promise<readonly Observation<Table>[]> =>
  Promise.all(hosts.map(host => observeHost(session, host, probes, options)));

export const splitLines = (output: string): readonly string[] =>
  output.split('\n').filter(line => line !== '');

/** The rest of each line that begins with one of these words, such as `active|reloading`. */
export const listValues = (output: string, keys: string): readonly string[] =>
  output.match(new RegExp(`(?<=^(?:${keys}) ).*`, 'gm')) ?? [];

export const probeText = (script: string): Probe<string> => ({ script, read: output => output.trim() });

export const probeLines = (script: string): Probe<readonly string[]> => ({ script, read: splitLines });

/** Without an answer, the fact is NaN, with which each comparison is false. */
export const probeNumber = (script: string): Probe<number> => ({ script, read: Number.parseFloat });

export const probeTest = (test: string): Probe<boolean> => ({
  script: `! ${test} >/dev/null || echo yes`,
  read: output => output.trim() === 'yes',
});
