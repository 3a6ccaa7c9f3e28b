/** The exit reason of a probe after the executor has ended during an action: the service may appear at any time. */
const PREFIX = 'pacemaker-execd ended during';

export const describeInterruption = (operation: string): string =>
  `${PREFIX} ${operation}: the resource must be stopped`;

export const reportsInterruption = (exitReason: string | undefined): boolean =>
  exitReason?.startsWith(PREFIX) === true;
