/** The reload of a unit that the cluster runs. */
import { callScript } from './script-files.ts';

/** The exit status for a unit without a reload command. */
export const CANNOT_RELOAD = 90;

export const RELOAD_SCRIPTS = {
  'reload-service': ({ unit }: { unit: string }) => ({
    script: callScript('reload-service', unit, CANNOT_RELOAD),
    timeoutSeconds: 300,
  }),
};
