/**
 * Versions of the files and sockets of a node; docs/internals/formats.md describes them. Data without a version have version 1.
 * A version is raised when a reader of the previous one would misread the data. A field that it can ignore needs none.
 */
export const FORMAT_VERSIONS = {
  'CIB lineage': 2,
  'saved attributes': 2,
  'saved status': 1,
  'active resource': 1,
  'running agent': 2,
  'service processes': 1,
  events: 1,
  journal: 1,
  'ended sessions': 1,
  'node configuration': 1,
  'bus configuration': 1,
  backup: 1,
  'roll progress': 1,
  'deployment progress': 1,
  'node check': 1,
  'executor socket': 1,
  'client socket': 1,
  'command socket': 1,
  'login socket': 1,
  'local bus': 1,
} as const;

export type Format = keyof typeof FORMAT_VERSIONS;

/** Returns why this release cannot read data with this version, if it cannot. */
export function findVersionProblem(format: Format, version: unknown = 1): string | undefined {
  if (typeof version !== 'number' || !Number.isSafeInteger(version) || version < 1)
    return `the version of the format "${format}" is not a whole number from 1`;
  const supported = FORMAT_VERSIONS[format];
  return version > supported
    ? `version ${version} of the format "${format}" is from a newer release; this release supports up to version ${supported}`
    : undefined;
}
