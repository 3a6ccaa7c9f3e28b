import { COUNT, list, name, optional, record, TEXT, type TypeOf } from '../base/shape.ts';
import { type NodeName, nodeName } from '../model/names.ts';

/** A place in the history of a cluster: a term, and the number of writes in it. */
export const MARK = record({ term: COUNT, writes: COUNT });
export type Mark = TypeOf<typeof MARK>;

/**
 * Origin of a CIB, recorded beside its version: two partitions can write different documents with the same version.
 * The lineage shows which of them a majority of the CIB managers accepted. Earlier releases have only the first three fields.
 */
export const LINEAGE = record({
  /** Number of the last agreement among a majority of all CIB managers, or among survivors with quorum. 0: none. */
  term: COUNT,
  /** Number of writes applied since that agreement. */
  writes: COUNT,
  /** The rank before that agreement, until a majority has stored the term. */
  previous: optional(MARK),
  /** The identity of the cluster. */
  cluster: optional(TEXT),
  /** The node list at the start of the term. */
  voters: optional(list(name<NodeName>())),
  /** The last change of the configuration by a client. */
  changed: optional(MARK),
  /** The last such change that is known to have been on enough disks. */
  confirmed: optional(MARK),
  /** Only on disk: the ids of the objects that clients of this node have changed without a majority. */
  unshared: optional(list(TEXT)),
});
export type Lineage = TypeOf<typeof LINEAGE>;

export const UNKNOWN_LINEAGE: Lineage = { term: 0, writes: 0 };

/** A tentative term counts as a part of the previous one. */
export const rankOf = ({ term, writes, previous }: Lineage): Mark =>
  previous === undefined ? { term, writes } : { term: previous.term, writes: previous.writes + writes };

/** In a lineage of an earlier release, any write can have been a change. */
export const lastChangeOf = ({ term, writes, changed }: Lineage): Mark => changed ?? { term, writes };

/** An absent mark is the earliest. */
export const compareMarks = (left: Mark = UNKNOWN_LINEAGE, right: Mark = UNKNOWN_LINEAGE): number =>
  left.term - right.term || left.writes - right.writes;

export const latestMark = (marks: readonly (Mark | undefined)[]): Mark | undefined =>
  marks.reduce((latest, mark) => (compareMarks(mark, latest) > 0 ? mark : latest), undefined);

export const formatMark = (mark: Mark | undefined): string | undefined =>
  mark && `${mark.term}.${mark.writes}`;

export function parseMark(text: string | undefined): Mark | undefined {
  const match = /^(\d{1,15})\.(\d{1,15})$/.exec(text ?? '');
  return match === null ? undefined : { term: Number(match[1]), writes: Number(match[2]) };
}

/** The fields that earlier releases lack, as attributes of a message or of `cib.xml`. */
export const formatOrigin = ({
  cluster,
  voters,
  changed,
  confirmed,
}: Lineage): Record<string, string | undefined> => ({
  cluster,
  voters: voters?.join(' '),
  changed: formatMark(changed),
  confirmed: formatMark(confirmed),
});

export function parseOrigin(read: (name: string) => string | undefined): Omit<Lineage, 'term' | 'writes'> {
  const [cluster, voters] = [read('cluster'), read('voters')];
  const [changed, confirmed] = [parseMark(read('changed')), parseMark(read('confirmed'))];
  return {
    ...(cluster === undefined ? {} : { cluster }),
    ...(voters === undefined ? {} : { voters: parseNodeNames(voters) }),
    ...(changed === undefined ? {} : { changed }),
    ...(confirmed === undefined ? {} : { confirmed }),
  };
}

export const parseNodeNames = (text: string): readonly NodeName[] =>
  text.split(' ').filter(Boolean).map(nodeName);
