/** In the scheduler's thread: turns the CIB of a transition into the content of its file. `input-series.ts` writes it. */
import type { Instant } from '../../core/base/time.ts';
import { readClusterOption } from '../../core/model/options/registry.ts';
import { isEqualTree } from '../../core/xml/edit.ts';
import { withAttributes, type XmlElement } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';

export interface SchedulerInput {
  readonly cib: XmlElement;
  readonly now: Instant;
  readonly problems: readonly string[];
  /** Cluster options that are set in the CIB. */
  readonly options: ReadonlyMap<string, string>;
}

type Series = 'pe-error' | 'pe-warn' | 'pe-input';

export interface InputText {
  readonly series: Series;
  /** Negative: no limit. */
  readonly maxFiles: number;
  /** Absent if the input is the same as the previous one. */
  readonly data?: Uint8Array<ArrayBuffer>;
}

export class InputFormatter {
  #last: { readonly cib: XmlElement; readonly series: Series } | undefined;

  /** Returns `undefined` if the series is disabled. */
  format({ cib, now, problems, options }: SchedulerInput): InputText | undefined {
    const series = chooseSeries(problems);
    const maxFiles = Number.parseInt(readClusterOption(`${series}-series-max`, options) ?? '-1', 10);
    if (maxFiles === 0) return undefined;
    if (this.#last?.series === series && isEqualTree(this.#last.cib, cib)) return { series, maxFiles };
    this.#last = { cib, series };
    const text = formatXml(withAttributes(cib, { 'execution-date': Math.floor(now / 1000) }), {
      pretty: true,
    });
    return { series, maxFiles, data: new TextEncoder().encode(text) };
  }
}

function chooseSeries(problems: readonly string[]): Series {
  if (problems.some(problem => problem.startsWith('error'))) return 'pe-error';
  return problems.length > 0 ? 'pe-warn' : 'pe-input';
}
