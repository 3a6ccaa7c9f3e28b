/** A permanent node attribute. It names the changes of this node that a merge has dropped, until an administrator deletes it. */
export const DROPPED_CHANGES = 'dropped-changes';
