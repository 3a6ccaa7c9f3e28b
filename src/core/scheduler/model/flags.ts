/** Flags of an action. */
export const ACTION = {
  optional: 1 << 0,
  runnable: 1 << 1,
  pseudo: 1 << 2,
  /** Part of the graph even if optional. */
  alwaysInGraph: 1 << 3,
  migratable: 1 << 4,
  /** A stop that cleans up after an unfinished migration. */
  migrationAbort: 1 << 5,
  /** A recurring operation that must be scheduled again. */
  reschedule: 1 << 6,
  runsOnDc: 1 << 7,
  /** Requested for a known node at least once. */
  placed: 1 << 8,
  inGraph: 1 << 9,
  inputsMerged: 1 << 11,
} as const;

/**
 * Flags of an ordering: its effects on the two actions. Names are those of Pacemaker's `pcmk__ar_...`, which call the
 * second action "then".
 */
export const ORDER = {
  /** The ordering has turned out not to apply. */
  none: 0,
  /** Only a sequence, if both actions run. Neither needs the other. */
  ordered: 1 << 0,
  /** Does not apply if the first action is part of a live migration, whose steps have their own orderings. */
  ifFirstUnmigratable: 1 << 1,
  /** A required second action requires the first: a file system stops only after the database on it has stopped. */
  thenImpliesFirst: 1 << 4,
  /** A required first action requires the second: after a restart of the file system, the database starts again. */
  firstImpliesThen: 1 << 5,
  /** Like `thenImpliesFirst`, but only for a promoted instance: a primary is demoted before its stop. */
  promotedThenImpliesFirst: 1 << 6,
  /** The first step of a migration does not run unless the second can. The resource would be left between two nodes. */
  unmigratableThenBlocks: 1 << 7,
  /** The second action cannot run unless the first can. Otherwise a database would start without its file system. */
  unrunnableFirstBlocks: 1 << 8,
  /** If `migrate_from` cannot run, the start is a real one again. As a pseudo-action it would start nothing. */
  firstElseThen: 1 << 9,
  /** Like `firstImpliesThen`, but only on the node of the first action: an unfencing restarts no instance elsewhere. */
  firstImpliesSameNodeThen: 1 << 10,
  /** A probe inside a container needs that container's start, unless the container is active already. */
  nestedRemoteProbe: 1 << 11,
  /** The stop and the start of a restart. A start without its stop could make a second copy. */
  intermediateStop: 1 << 12,
  /** `kind="Serialize"`: the actions never overlap, and neither needs the other. */
  serialize: 1 << 14,
  /** Does not apply to actions on different nodes. */
  ifOnSameNode: 1 << 15,
  /** The graph has an optional first action if the second is required: other orderings refer to the start of a group or clone. */
  thenImpliesFirstGraphed: 1 << 16,
  /** The same for an optional second action, such as the end of that start. */
  firstImpliesThenGraphed: 1 << 17,
  /** `symmetrical="false"`: the second action needs the first, but a resource that is in its wanted state stays so. */
  asymmetric: 1 << 20,
  /** A stop frees capacity before a start on its node, or before a migration to it. */
  ifOnSameNodeOrTarget: 1 << 21,
  /** The second action needs only some of its inputs with this flag, as for `clone-min`. */
  minRunnable: 1 << 22,
  /** For an anti-colocation: applies only to a required first action on the same node. */
  ifRequiredOnSameNode: 1 << 23,
  /** Applies although the first action runs on a guest node of the second one's resource. Other such orderings are dropped. */
  guestAllowed: 1 << 24,
  /** A required second action makes the first needless, as a restart does with a reload. */
  thenCancelsFirst: 1 << 25,
} as const;

/** Which of the two actions of an ordering was changed. */
export const CHANGED = { none: 0, first: 1, second: 2 } as const;

export const has = (flags: number, flag: number): boolean => (flags & flag) === flag;
