/**
 * Saves the CIB of each transition, so that `crm_simulate -x` can compute the transition again. As in Pacemaker, there
 * are three series of numbered files: transitions without problems, with warnings, and with errors. When a series
 * reaches its maximum, its oldest files are overwritten.
 */
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Instant } from '../../core/base/time.ts';
import { type ClusterOptionName, readClusterOption } from '../../core/model/options/registry.ts';
import { withAttributes, type XmlElement } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { compressSync } from '../../system/bzip2.ts';

export interface SchedulerInput {
  readonly cib: XmlElement;
  readonly now: Instant;
  readonly problems: readonly string[];
  /** Cluster options that are set in the CIB. */
  readonly options: ReadonlyMap<string, string>;
}

interface Series {
  readonly name: string;
  readonly maxOption: ClusterOptionName;
}

const SERIES = {
  error: { name: 'pe-error', maxOption: 'pe-error-series-max' },
  warning: { name: 'pe-warn', maxOption: 'pe-warn-series-max' },
  input: { name: 'pe-input', maxOption: 'pe-input-series-max' },
} as const satisfies Readonly<Record<string, Series>>;

const FILE_MODE = 0o600;
const FOLDER_MODE = 0o750;

export class InputSeries {
  readonly #folder: string;
  #last: { readonly text: string; readonly series: Series; readonly path: string } | undefined;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Returns the path of the file, or `undefined` if the series is disabled (maximum 0). Throws system errors. */
  save({ cib, now, problems, options }: SchedulerInput): string | undefined {
    const series = chooseSeries(problems);
    const maxFiles = Number.parseInt(readClusterOption(series.maxOption, options) ?? '-1', 10);
    if (maxFiles === 0) return undefined;
    const text = formatXml(cib, { pretty: true });
    // The same CIB as last time is not saved again.
    if (this.#last?.text === text && this.#last.series === series) return this.#last.path;
    mkdirSync(this.#folder, { recursive: true, mode: FOLDER_MODE });
    const number = this.#nextNumber(series, maxFiles);
    const textWithDate = formatXml(withAttributes(cib, { 'execution-date': Math.floor(now / 1000) }), {
      pretty: true,
    });
    const path = this.#write(join(this.#folder, `${series.name}-${number}`), textWithDate);
    this.#saveNextNumber(series, number + 1);
    this.#last = { text, series, path };
    return path;
  }

  #nextNumber(series: Series, maxFiles: number): number {
    const next = Number.parseInt(this.#read(`${series.name}.last`) ?? '0', 10) || 0;
    return maxFiles > 0 && next >= maxFiles ? 0 : next;
  }

  #saveNextNumber(series: Series, next: number): void {
    writeFileSync(join(this.#folder, `${series.name}.last`), `${next}\n`, { mode: FILE_MODE });
  }

  #write(stem: string, text: string): string {
    const compressed = tryCompress(text);
    const [extension, staleExtension] = compressed === undefined ? ['.xml', '.bz2'] : ['.bz2', '.xml'];
    const path = `${stem}${extension}`;
    writeFileSync(`${path}.new`, compressed ?? text, { mode: FILE_MODE });
    renameSync(`${path}.new`, path);
    rmSync(`${stem}${staleExtension}`, { force: true });
    return path;
  }

  #read(name: string): string | undefined {
    try {
      return readFileSync(join(this.#folder, name), 'utf8');
    } catch {
      return undefined;
    }
  }
}

/** Does not run the program `bzip2`: a fork slows all of `pacemakerd` down, just when a recovery starts. */
function tryCompress(text: string): Buffer | undefined {
  // `crm_simulate` needs the program to read the file.
  if (!existsSync('/bin/bzip2')) return undefined;
  try {
    return compressSync(Buffer.from(text));
  } catch {
    return undefined;
  }
}

function chooseSeries(problems: readonly string[]): Series {
  if (problems.some(problem => problem.startsWith('error'))) return SERIES.error;
  return problems.length > 0 ? SERIES.warning : SERIES.input;
}
