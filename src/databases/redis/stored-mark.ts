/** The mark lies in a library of functions. So it is no key, it survives `FLUSHALL`, and each copy and file has it. */
import { formatMark, type Mark, parseMark } from '../../core/redis/mark.ts';
import { type Client, Refusal } from './client.ts';

const FUNCTION = 'pacemaker_mark';

export async function readMark(client: Client): Promise<Mark | undefined> {
  try {
    return parseMark(String(await client.send('FCALL_RO', FUNCTION, '0')));
  } catch (error) {
    // Other codes, such as LOADING, do not show that the mark is missing.
    if (error instanceof Refusal && error.code === 'ERR') return undefined;
    throw error;
  }
}

/** Returns the code of a refusal, such as `OOM`. */
export async function writeMark(client: Client, mark: Mark): Promise<string | undefined> {
  const library = `#!lua name=pacemaker
redis.register_function{function_name='${FUNCTION}', callback=function() return '${formatMark(mark)}' end, flags={'no-writes', 'allow-stale'}}`;
  try {
    await client.send('FUNCTION', 'LOAD', 'REPLACE', library);
    return undefined;
  } catch (error) {
    if (error instanceof Refusal) return error.code;
    throw error;
  }
}
