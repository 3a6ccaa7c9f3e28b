import { type Dirent, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Instant } from '../../core/base/time.ts';
import { translateToNewestSchema } from '../../core/cib/upgrade/upgrade.ts';
import type { ExitCode } from '../../core/model/exit-code.ts';
import { getEffectiveTime } from '../../core/rehearsal/simulate.ts';
import { schedule } from '../../core/scheduler/schedule.ts';
import { element, type XmlElement } from '../../core/xml/element.ts';
import { localTimeZone, systemTime } from '../../system/clock.ts';
import { type Report, ToolError } from '../shared/tool.ts';
import { fileError, readCibFile } from './cib-source.ts';

export interface ProfileOptions {
  /** Number of times to schedule each file. */
  readonly repeat: number;
  /** The time of `--set-datetime`, parsed and as text. */
  readonly requestedTime: Instant | undefined;
  readonly requestedTimeText: string | undefined;
}

/** Schedules each CIB file in a folder and prints the processor time that it took. Skips other files. */
export function profileFolder(folder: string, options: ProfileOptions, report: Report): ExitCode {
  const paths = listXmlFiles(folder).map(name => join(folder, name));
  report.line('Timings:');
  const timings = paths.flatMap(path => {
    const cib = tryReadCib(path, report);
    return cib === undefined ? [] : [measureSchedule(path, cib, { options, report })];
  });
  report.xml(element('timings', {}, timings));
  return 'ok';
}

function listXmlFiles(folder: string): readonly string[] {
  let entries: readonly Dirent[];
  try {
    entries = readdirSync(folder, { withFileTypes: true });
  } catch (error) {
    throw fileError(`Could not read ${folder}`, error);
  }
  return entries
    .filter(entry => !entry.isDirectory() && /^[^.].*\.xml$/.test(entry.name))
    .map(({ name }) => name)
    .sort();
}

/** Reads a CIB file. Reports an error and returns `undefined` if the file contains no valid CIB. */
function tryReadCib(path: string, report: Report): XmlElement | undefined {
  try {
    return translateToNewestSchema(readCibFile(path));
  } catch (error) {
    if (!(error instanceof ToolError)) throw error;
    report.error(error.message);
    return undefined;
  }
}

function measureSchedule(
  path: string,
  cib: XmlElement,
  { options, report }: { readonly options: ProfileOptions; readonly report: Report },
): XmlElement {
  const { repeat, requestedTime, requestedTimeText } = options;
  const { now: time } = getEffectiveTime(cib, { requestedTime, currentTime: systemTime() });
  const start = process.cpuUsage();
  for (let i = 0; i < repeat; i += 1) {
    if (requestedTimeText !== undefined) report.line(`Setting effective cluster time: ${requestedTimeText}`);
    schedule({ cib, now: time, timeZone: localTimeZone });
  }
  const { user, system } = process.cpuUsage(start);
  const seconds = (user + system) / 1e6;
  report.line(`  * Testing ${path} ... ${seconds.toFixed(2)} secs`);
  return element('timing', { file: path, duration: seconds.toFixed(6) });
}
