/** The node attribute of a node that declines to be the DC after internal errors. Its value is the last error. */
export const INTERNAL_ERROR = 'internal-error';
