/** The log of the server. Its streams lead to the journal, and `process.stdout` would wait for one that has stopped. */
import { writeFile } from 'node:fs';
import { promisify } from 'node:util';
import { LineWriter } from '../system/line-writer.ts';

function openStream(descriptor: number): (line: string) => void {
  const writer = new LineWriter({
    subject: 'the system log',
    write: takeLines => promisify(writeFile)(descriptor, takeLines().join('')),
    formatWarning: text => `${text}\n`,
  });
  return line => writer.append(`${line}\n`);
}

export const printLine = openStream(1);
export const printError = openStream(2);
