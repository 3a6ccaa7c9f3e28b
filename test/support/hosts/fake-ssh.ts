/** A program in the place of ssh. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { withTemporaryFolder } from '../../../src/system/temporary-folder.ts';

/** The login of an ordinary host, which is this one. */
export const PLAIN_LOGIN = 'exec sh -c "$line"';

/** The script `login` has the command for the login shell in `$line`, and the host in `$host`. `listCalls` has the host of each ssh command. */
export const withFakeSsh = <Result>(
  login: string,
  work: (listCalls: () => readonly string[]) => Promise<Result>,
): Promise<Result> =>
  withTemporaryFolder(async folder => {
    const calls = `${folder}/calls`;
    const script = `#!/bin/sh\nfor word; do host=$line line=$word; done\necho "$host" >>'${calls}'\n${login}\n`;
    writeFileSync(`${folder}/ssh`, script, { mode: 0o755 });

    const { PATH } = process.env;
    process.env.PATH = `${folder}:${PATH}`;
    try {
      return await work(() => (existsSync(calls) ? readFileSync(calls, 'utf8').trim().split('\n') : []));
    } finally {
      process.env.PATH = PATH;
    }
  });
