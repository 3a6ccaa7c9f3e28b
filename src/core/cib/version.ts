import { COUNT, optional, record, type TypeOf } from '../base/shape.ts';
import { attribute, type XmlElement } from '../xml/element.ts';

/** Version of a CIB: three counters, compared in this order. */
export const CIB_VERSION = record({ adminEpoch: COUNT, epoch: COUNT, numUpdates: COUNT });
export type CibVersion = TypeOf<typeof CIB_VERSION>;

/** The attributes with the counters of a version, of a CIB or of a patchset's source and target. */
export const VERSION_ATTRIBUTES = ['admin_epoch', 'epoch', 'num_updates'] as const;

/** `admin_epoch.epoch.num_updates`, with 0 for missing counters. */
export const formatVersion = (element: XmlElement | undefined): string =>
  VERSION_ATTRIBUTES.map(name => (element && attribute(element, name)) ?? '0').join('.');

/** `admin_epoch.epoch`: changes with the configuration, not with the status. */
export function formatConfigurationVersion(cib: XmlElement): string {
  const { adminEpoch, epoch } = versionOf(cib);
  return `${adminEpoch}.${epoch}`;
}

const counterOf = (cib: XmlElement, name: string): number => {
  const value = Number(attribute(cib, name) ?? 0);
  return Number.isInteger(value) && value >= 0 ? value : 0;
};

export const versionOf = (cib: XmlElement): CibVersion => ({
  adminEpoch: counterOf(cib, 'admin_epoch'),
  epoch: counterOf(cib, 'epoch'),
  numUpdates: counterOf(cib, 'num_updates'),
});

export const compareVersions = (left: CibVersion, right: CibVersion): number =>
  left.adminEpoch - right.adminEpoch || left.epoch - right.epoch || left.numUpdates - right.numUpdates;

/**
 * Origin of a CIB, recorded beside its version: two partitions can write different documents with the same version.
 * The lineage shows which of them a majority of the CIB managers accepted.
 */
export const LINEAGE = record({
  /** Number of the last agreement among a majority of all CIB managers; each agreement raises it. 0: none. */
  term: COUNT,
  /** Number of writes applied since that agreement. */
  writes: COUNT,
  /** The lineage before that agreement, until a majority has stored the term. */
  previous: optional(record({ term: COUNT, writes: COUNT })),
});
export type Lineage = TypeOf<typeof LINEAGE>;

export const UNKNOWN_LINEAGE: Lineage = { term: 0, writes: 0 };
