/** The tests that follow the guides of the manual. Each runs on Debian 12, and as a campaign on Debian 13. */

/** A name stands for `test/lab/NAME.test.ts`. The jobs `lab/quadlet`, `lab/two-sites` and `lab/valkey` run only on Debian 13. */
export const GUIDES_ON_HOSTS: readonly string[] = Object.values({
  start: 'guide installation adopt keepalived-guide',
  applications: 'own-application agents-manual shared-storage virtual-machines',
  databases: 'postgresql-backups postgresql-upgrade database-manual mariadb-guide',
  // Both begin with the commands of these guides.
  galeraAndRedis: 'restore git',
  operations: 'two-nodes-manual fencing-manual remote web sudo',
}).flatMap(names => names.split(' '));

/** These need a kernel of their own, and are in `test/guests`. */
export const GUIDES_IN_GUESTS: readonly string[] = ['drbd', 'nfs', 'gfs2'];
