/** The requests of a set-up to one host. Each step can be repeated, also after it was killed. */
import type { Starter } from '../agents/starter.ts';

/**
 * - `inspect` changes nothing, and returns the facts.
 * - `persist` makes a running Redis keep an append-only file.
 * - `enrol` gives a Redis the user of the agent, and disables its unit. It stops no server.
 * - `mark` gives the running primary of the distribution's agent for Redis its first mark.
 * - `stop` takes the server from systemd, and stops it.
 * - `lead` prepares the stopped server with the data as the first primary.
 * - `follow` prepares a stopped server whose data stay, or that has none.
 * - `replace` moves the data of a stopped server aside, and then does the same.
 */
export type Step = 'inspect' | 'persist' | 'enrol' | 'mark' | 'stop' | 'lead' | 'follow' | 'replace';

export interface Job {
  readonly program: 'redis' | 'galera' | 'mariadb';
  readonly step: Step;
  /** Those of the agent, if the resource exists already. */
  readonly parameters?: Readonly<Record<string, string>> | undefined;
  /** The same for all hosts, so that the digests of their passwords can be compared. */
  readonly salt: string;
  /** The names of the nodes of the cluster. */
  readonly nodes?: readonly string[];
  /** Further values that a step needs, from the facts of all hosts. */
  readonly values?: Readonly<Record<string, string | undefined>> | undefined;
}

export interface ServerFacts {
  readonly isRunning: boolean;
  readonly hasData: boolean;
  readonly dataFolder: string;
  /** The folder to which `replace` moves the data. */
  readonly keptFolder: string;
  /** A `replace` was interrupted, so a part of the data is in this folder. */
  readonly unfinishedFolder?: string | undefined;
  readonly starters: readonly Starter[];
}
