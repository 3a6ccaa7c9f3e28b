/** The reload of a unit that the cluster runs. */
import { formatReloadScript } from '../../../system/reload-unit.ts';

export const RELOAD_SCRIPTS = {
  'reload-service': ({ unit }: { unit: string }) => ({
    script: formatReloadScript(unit),
    timeoutSeconds: 300,
  }),
};
