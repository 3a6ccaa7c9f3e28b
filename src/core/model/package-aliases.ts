/** The empty packages with the names of Pacemaker's, for the packaging and for `crm cluster adopt`: see packaging/aliases.ts. */

export const ALIAS_FOLDER = '/usr/lib/pacemaker-ts/aliases';

/**
 * They do not change with our releases, so that an upgrade needs only one file. The epoch keeps dnf and zypper from replacing an
 * alias by a newer Pacemaker; apt has a pin for that.
 */
export const ALIAS_VERSIONS = { deb: '3.0.2+ts', rpm: '99:3.0.2-1.ts' } as const;
