/**
 * The result of the check that each node makes of itself. It is an element of the status section, where it starts no transition:
 * see docs/internals/formats.md. `health/node-checks.ts` judges it.
 */

import { memoize } from '../base/memoize.ts';
import { BOOLEAN, COUNT, list, oneOf, optional, record, TEXT, type TypeOf } from '../base/shape.ts';
import { FORMAT_VERSIONS, findVersionProblem } from '../model/formats.ts';
import { attribute, childrenNamed, element, type XmlElement } from '../xml/element.ts';
import { NODE_TIMES } from './node-times.ts';
import { sectionOf } from './sections.ts';

const OPEN = { isOpen: true };

const PEER = record({ name: TEXT, incarnation: TEXT }, OPEN);

const FINDING = record(
  {
    /** An `error` also fails `crm cluster health`. An `advice` can be a choice, so the monitoring does not warn of it. */
    level: oneOf('error', 'warning', 'advice'),
    /** It follows the name of the node and a colon. */
    text: TEXT,
    /** A word that tells a finding about the host from the others. Releases up to 0.7.0 store none. */
    cause: optional(TEXT),
    /** Why the service would not serve on this node. " on node2" can follow it. */
    obstacle: optional(TEXT),
    /** The agent does not notice that obstacle. */
    allowsStart: optional(BOOLEAN),
    /** The interface whose link is down. */
    link: optional(TEXT),
    /** The service is active here without the cluster. */
    isStray: optional(BOOLEAN),
    /** `pacemakerd` watches this fault, so it is not stored: the result would outlast a repair. */
    isWatched: optional(BOOLEAN),
    /** The shell prints this `advice` as a note: a sound cluster can have it. */
    isNote: optional(BOOLEAN),
    /** It ends when the service has at least this stop timeout. */
    leastStopMs: optional(COUNT),
    /** The path of the alert agent that it is about. */
    alert: optional(TEXT),
    /** The other node that this one has not reached. */
    peer: optional(PEER),
  },
  OPEN,
);

/** The cause of the finding that the host has not answered a part of its check. */
export const INCOMPLETE = 'incomplete';

/** It has a meaning only beside the same fact of another node. */
const FACT = record(
  {
    kind: oneOf('test', 'file', 'owner'),
    /** Empty for a missing file that has only its `mark`. */
    name: TEXT,
    /** A test has `PASSED`, or the obstacle. A file or folder has `MISSING` or nothing; a digest of 0.6.0 there is ignored. An owner has `UID[:GID]`. */
    value: TEXT,
    /** The last change of a file, in seconds since 1970. */
    changed: optional(COUNT),
    /** A start can do without this missing file, or may create it. */
    isOptional: optional(BOOLEAN),
    /** A start needs this path, wherever it is: it is `declared` in `same-files`, or a `word` of the command. */
    need: optional(TEXT),
    /** The digest of a file, or of the files in a folder. */
    content: optional(TEXT),
    isFolder: optional(BOOLEAN),
    /** For a declared folder: `ENTRY_MARK_LENGTH` characters of a keyed digest of each entry's name. Earlier releases store none. */
    entryMarks: optional(TEXT),
    /** `MODE OWNER:GROUP`, by name. */
    access: optional(TEXT),
    /** The digest of a name that is stored only where it exists, because it may be a password instead of a path. */
    mark: optional(TEXT),
  },
  OPEN,
);
export const PASSED = 'passed';
export const MISSING = 'missing';
/** In Base64, so 24 bits. Beside 1,000 other entries, one in 17,000 missing ones shares its mark with another, and is only a note. */
export const ENTRY_MARK_LENGTH = 4;

const SERVICE = record(
  {
    id: TEXT,
    definition: TEXT,
    findings: list(FINDING),
    facts: list(FACT),
    /** The time of an earlier check, whose result was kept because the service has moved during this one. */
    time: optional(COUNT),
    /** The parts of its check that were skipped. */
    notes: optional(list(TEXT)),
  },
  OPEN,
);

const NODE_CHECK = record(
  {
    /** Milliseconds since 1970. */
    time: COUNT,
    /** Changes each time that the node joins the cluster. */
    incarnation: TEXT,
    /** Otherwise `crm cluster health` has checked a host that will not renew the result. */
    hasTimer: BOOLEAN,
    /** Only digests with the same key can be compared. */
    contentKeyId: optional(TEXT),
    /** Only a cluster node has these times. */
    times: optional(NODE_TIMES),
    /** The addresses of its links of Corosync. Releases up to 0.7.0 store none. */
    addresses: optional(list(TEXT)),
    /** The memory of the host. Earlier releases store none. */
    memoryMiB: optional(COUNT),
    findings: list(FINDING),
    services: list(SERVICE),
  },
  OPEN,
);

export type Peer = TypeOf<typeof PEER>;
export type HostFinding = TypeOf<typeof FINDING>;
export type HostFact = TypeOf<typeof FACT>;
/** The kind, access and content of each entry, by its path in the folder. */
export type FolderEntries = ReadonlyMap<string, string>;
export type ServiceCheck = TypeOf<typeof SERVICE> & {
  /** By the name of a fact. Only a fresh result has these: they are never stored. */
  readonly folders?: ReadonlyMap<string, FolderEntries>;
};
export type NodeCheck = Omit<TypeOf<typeof NODE_CHECK>, 'services'> & {
  readonly services: readonly ServiceCheck[];
};

/** Characters for the services of one node: each tool reads the whole CIB. */
const MAX_LENGTH = 64 * 1024;

/** XML needs six characters for each double quote of JSON. */
const swapQuotes = (text: string): string => text.replace(/["']/g, quote => (quote === '"' ? "'" : '"'));

/** The findings get their room before the facts. */
function limitServices(fresh: readonly ServiceCheck[]): readonly ServiceCheck[] {
  const services = fresh.map(({ folders: _, ...service }) => service);
  let room = MAX_LENGTH;
  const fits = (part: unknown): boolean => {
    room -= JSON.stringify(part).length;
    return room >= 0;
  };
  const faulty = new Set(
    services.filter(service => service.findings.length > 0 && fits({ ...service, facts: [] })),
  );
  return services.flatMap(service => {
    if (faulty.has(service)) return fits(service.facts) ? service : { ...service, facts: [] };
    return (service.facts.length > 0 || service.notes) && fits(service) ? service : [];
  });
}

/** One attribute has all of it, so that a `modify` replaces the previous result. */
export const formatNodeCheck = (node: string, check: NodeCheck): XmlElement =>
  element('node_check', {
    id: `node_check:${node}`,
    node,
    format: FORMAT_VERSIONS['node check'],
    result: swapQuotes(JSON.stringify({ ...check, services: limitServices(check.services) })),
  });

const parseNodeCheck = memoize((xml: XmlElement): readonly (readonly [string, NodeCheck])[] => {
  if (findVersionProblem('node check', Number(attribute(xml, 'format'))) !== undefined) return [];
  try {
    const check: NodeCheck = JSON.parse(swapQuotes(attribute(xml, 'result') ?? ''));
    const isValid = NODE_CHECK.check(check) === undefined && check.time < Date.UTC(10_000);
    return isValid ? [[attribute(xml, 'node') ?? '', check]] : [];
  } catch {
    return [];
  }
});

/** By the name of the node. A damaged result, or one in a newer format, counts as none. */
export const readNodeChecks = (cib: XmlElement): ReadonlyMap<string, NodeCheck> =>
  new Map(childrenNamed(sectionOf(cib, 'status') ?? cib, 'node_check').flatMap(xml => parseNodeCheck(xml)));
