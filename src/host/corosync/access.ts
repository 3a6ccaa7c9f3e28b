/** Corosync knows no readers: a program that may connect can stop the node, and read or send the messages of the daemons. */

import { CS_OK, cmap } from './libraries.ts';

/** The setting lasts until Corosync ends. Returns whether Corosync has it. */
function setAccess(key: string, isAllowed: boolean): boolean {
  const handle = [0];
  if (cmap().initialize(handle) !== CS_OK) return false;
  const status = cmap().setByte(handle[0], `uidgid.${key}`, Number(isAllowed));
  cmap().finalize(handle[0]);
  return status === CS_OK;
}

/**
 * The package has a file in `/etc/corosync/uidgid.d` for the account of `pacemakerd`, but Corosync reads it only when it starts, which
 * may have been before the package was installed.
 */
export function allowUser(uid: number): void {
  setAccess(`uid.${uid}`, true);
}

/** Returns a function that allows or forbids the connections of a group. It calls Corosync only for a change. */
export function createGroupSwitch(gid: number): (isAllowed: boolean) => void {
  let present: boolean | undefined;
  return isAllowed => {
    if (isAllowed !== present && setAccess(`gid.${gid}`, isAllowed)) present = isAllowed;
  };
}
