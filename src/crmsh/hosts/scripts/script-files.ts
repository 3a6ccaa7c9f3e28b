/** The `.sh` files of this folder. */
import { formatShellCall, readShellFile } from '../../../system/ssh/shell-files.ts';

export const readScript = (name: string): string => readShellFile(`crmsh/hosts/scripts/${name}.sh`);

export const callScript = (name: string, ...values: readonly (string | number)[]): string =>
  formatShellCall(`crmsh/hosts/scripts/${name}.sh`, ...values);
