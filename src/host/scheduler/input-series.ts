/**
 * Saves the CIB of each transition, so that `crm_simulate -x` can compute the transition again. As in Pacemaker, there
 * are three series of numbered files: transitions without problems, with warnings, and with errors. When a series
 * reaches its maximum, its oldest files are overwritten.
 */
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Instant } from '../../core/base/time.ts';
import { type ClusterOptionName, readClusterOption } from '../../core/model/options/registry.ts';
import { isEqualTree } from '../../core/xml/edit.ts';
import { withAttributes, type XmlElement } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { compress, compressSync } from '../../system/bzip2.ts';

export interface SchedulerInput {
  readonly cib: XmlElement;
  readonly now: Instant;
  readonly problems: readonly string[];
  /** Cluster options that are set in the CIB. */
  readonly options: ReadonlyMap<string, string>;
}

/** Its compression takes so long that the next transition must not wait for it. */
export interface LargeInput {
  /** The path without an extension. */
  readonly stem: string;
  readonly data: Uint8Array<ArrayBuffer>;
}

const MIN_LARGE_LENGTH = 512 * 1024;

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
  readonly #writeLater: ((input: LargeInput) => void) | undefined;
  #last: { readonly cib: XmlElement; readonly series: Series; readonly path: string } | undefined;

  /** `writeLater` gets the large inputs, for `writeLargeInput`. */
  constructor(folder: string, writeLater?: (input: LargeInput) => void) {
    this.#folder = folder;
    this.#writeLater = writeLater;
  }

  /** Returns the path of the file, or `undefined` if the series is disabled (maximum 0). Throws system errors. */
  save({ cib, now, problems, options }: SchedulerInput): string | undefined {
    const series = chooseSeries(problems);
    const maxFiles = Number.parseInt(readClusterOption(series.maxOption, options) ?? '-1', 10);
    if (maxFiles === 0) return undefined;
    // The same CIB as last time is not saved again.
    if (this.#last?.series === series && isEqualTree(this.#last.cib, cib)) return this.#last.path;
    mkdirSync(this.#folder, { recursive: true, mode: FOLDER_MODE });
    const number = this.#nextNumber(series, maxFiles);
    const textWithDate = formatXml(withAttributes(cib, { 'execution-date': Math.floor(now / 1000) }), {
      pretty: true,
    });
    const path = this.#write(join(this.#folder, `${series.name}-${number}`), textWithDate);
    this.#saveNextNumber(series, number + 1);
    this.#last = { cib, series, path };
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
    if (text.length < MIN_LARGE_LENGTH || this.#writeLater === undefined || !canCompress())
      return writeInput(stem, text, tryCompress(text));
    this.#writeLater({ stem, data: new TextEncoder().encode(text) });
    return `${stem}.bz2`;
  }

  #read(name: string): string | undefined {
    try {
      return readFileSync(join(this.#folder, name), 'utf8');
    } catch {
      return undefined;
    }
  }
}

function writeInput(stem: string, text: string | Uint8Array, compressed: Buffer | undefined): string {
  const [extension, staleExtension] = compressed === undefined ? ['.xml', '.bz2'] : ['.bz2', '.xml'];
  const path = `${stem}${extension}`;
  writeFileSync(`${path}.new`, compressed ?? text, { mode: FILE_MODE });
  renameSync(`${path}.new`, path);
  rmSync(`${stem}${staleExtension}`, { force: true });
  return path;
}

/** Compresses in a thread of the pool. Rejects with system errors. */
export async function writeLargeInput({ stem, data }: LargeInput): Promise<void> {
  const bytes = Buffer.from(data.buffer, data.byteOffset, data.length);
  writeInput(stem, data, await compress(bytes, data.length).catch(() => undefined));
}

/** `crm_simulate` needs the program to read the file. */
const canCompress = (): boolean => existsSync('/bin/bzip2');

/** Does not run the program `bzip2`: a fork slows all of `pacemakerd` down, just when a recovery starts. */
function tryCompress(text: string): Buffer | undefined {
  if (!canCompress()) return undefined;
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
