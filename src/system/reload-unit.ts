/** The reload of a unit that the cluster runs: over ssh for the shell, and by the executor for the page. */
import { formatShellCall } from './ssh/shell-files.ts';

/** The exit status for a unit without a reload command. */
export const CANNOT_RELOAD = 90;
/** The exit status if that command has failed, and the unit still runs. */
export const RELOAD_REJECTED = 91;

export const formatReloadScript = (unit: string): string =>
  formatShellCall('system/reload-service.sh', unit, CANNOT_RELOAD, RELOAD_REJECTED);
