/** The ids of the constraints by which a procedure holds services on their nodes, or moves them, begin with these. */
export const SWITCHOVER_PREFIX = 'cli-switchover-';
export const DRAIN_PREFIX = 'cli-drain-';
