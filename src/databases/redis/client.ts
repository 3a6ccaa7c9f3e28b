/** Sends commands to a Redis with `redis-cli`. */
import { run } from '../programs.ts';

export type Fields = Readonly<Record<string, string | undefined>>;

export interface Login {
  /** The options of `redis-cli` that select the server. */
  readonly words: readonly string[];
  readonly password: string;
}

const ANSWER_MS = 30_000;

/** The password is in the environment, because each account can read the arguments of a process. */
const call = ({ words, password }: Login, command: readonly string[]) =>
  run('redis-cli', [...words, '--raw', ...command], {
    variables: password === '' ? {} : { REDISCLI_AUTH: password },
    timeoutMs: ANSWER_MS,
  });

/** A refusal of the login is an answer, too. */
export const answers = (login: Login): boolean => call(login, ['PING']).status === 0;

/** Returns nothing if the server does not answer, or refuses the login. */
export function readInfo(login: Login): Fields | undefined {
  const lines = [...(call(login, ['INFO']).stdout ?? '').matchAll(/^(\w+):(.*?)\r?$/gm)];
  return lines.length === 0 ? undefined : Object.fromEntries(lines.map(([, key, value]) => [key, value]));
}

export const countKeys = (info: Fields): number =>
  Object.entries(info)
    .filter(([key]) => /^db\d+$/.test(key))
    .reduce((sum, [, value = '']) => sum + Number(/keys=(\d+)/.exec(value)?.[1] ?? 0), 0);

export function readSettings(login: Login): Fields {
  const lines = (call(login, ['CONFIG', 'GET', '*']).stdout ?? '').split('\n');
  const settings = Object.fromEntries(
    lines.flatMap((name, i) => (i % 2 === 0 ? [[name, lines[i + 1]]] : [])),
  );
  if (settings.dir === undefined)
    throw new Error(`Redis refuses the command CONFIG GET, which the set-up needs: ${lines[0]}`);
  return settings;
}

export function changeSetting(login: Login, name: string, value: string): void {
  const answer = call(login, ['CONFIG', 'SET', name, value]).stdout?.trim();
  if (answer !== 'OK') throw new Error(`Redis refuses to set ${name}: ${answer || 'no answer'}`);
}
