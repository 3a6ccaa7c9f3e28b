import { COUNT, record, type TypeOf } from '../base/shape.ts';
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
