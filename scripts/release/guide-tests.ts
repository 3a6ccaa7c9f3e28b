/** The tests that follow the guides of the manual. Each runs on Debian 12, and as a campaign on Debian 13. */

/** A name stands for `test/lab/NAME.test.ts`. */
export const GUIDES_ON_HOSTS: readonly string[] = ['guide'];

/** These need a kernel of their own, and are in `test/guests`. */
export const GUIDES_IN_GUESTS: readonly string[] = ['drbd', 'nfs', 'gfs2'];
