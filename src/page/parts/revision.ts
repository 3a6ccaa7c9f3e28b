/** `admin_epoch.epoch` in words. As "version 0.7", it would look like a release of the software. */
export function formatRevision(version: string): string {
  const [adminEpoch, epoch] = version.split('.');
  if (epoch === undefined) return 'the last revision';
  return adminEpoch === '0' ? `revision ${epoch}` : `revision ${epoch} of admin_epoch ${adminEpoch}`;
}
