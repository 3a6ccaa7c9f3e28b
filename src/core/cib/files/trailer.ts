/** The lineage of `cib.xml` is in a processing instruction after the root element, which other programs ignore. */
import { FORMAT_VERSIONS } from '../../model/formats.ts';
import {
  formatMark,
  formatOrigin,
  type Lineage,
  parseMark,
  parseOrigin,
  UNKNOWN_LINEAGE,
} from '../lineage.ts';

export interface Trailer {
  readonly format: number;
  readonly lineage: Lineage;
  readonly digest: string | undefined;
}

export function formatTrailer(lineage: Lineage, digest: string): string {
  const { term, writes, previous } = lineage;
  const unshared = lineage.unshared?.join(' ');
  return formatInstruction({
    format: FORMAT_VERSIONS['CIB lineage'],
    ...formatOrigin(lineage),
    unshared,
    term,
    writes,
    previous: formatMark(previous),
    digest,
  });
}

function formatInstruction(fields: Readonly<Record<string, string | number | undefined>>): string {
  const pairs = Object.entries(fields).flatMap(([name, value]) =>
    value === undefined ? [] : [`${name}="${String(value).replace(/["%<>]/g, encodeURIComponent)}"`],
  );
  return `<?pacemaker-ts ${pairs.join(' ')}?>\n`;
}

export function parseTrailer(text: string): Trailer {
  const fields = readFields(text);
  const rank = parseMark(`${fields.get('term')}.${fields.get('writes')}`);
  const previous = parseMark(fields.get('previous'));
  const unshared = fields.get('unshared')?.split(' ').filter(Boolean);
  return {
    format: Number(fields.get('format') ?? 1),
    lineage:
      rank === undefined
        ? UNKNOWN_LINEAGE
        : {
            ...rank,
            ...(previous && { previous }),
            ...(unshared && { unshared }),
            ...parseOrigin(name => fields.get(name)),
          },
    digest: fields.get('digest'),
  };
}

/** The files of 0.2.0 to 0.8.0 have their fields in two instructions. */
function readFields(text: string): ReadonlyMap<string, string> {
  const fields = new Map<string, string>();
  const afterRoot = text.slice(text.lastIndexOf('</cib') + 1);
  for (const [instruction] of afterRoot.matchAll(/<\?pacemaker-ts\s[^<>]*\?>/g)) {
    for (const [, name = '', value = ''] of instruction.matchAll(/\s([\w-]+)="([^"]*)"/g))
      fields.set(name, value.replace(/%(22|25|3C|3E)/g, decodeURIComponent));
  }
  return fields;
}
