/** The trial of a package's daemons: see `try-daemons.sh`. */

import { TRIAL_FOLDER } from '../../../core/model/node-paths.ts';
import { callScript, readScript } from './script-files.ts';

/** The last line of the output. A package of Pacemaker has no trial. */
export const TRIAL_PASSED = 'the new daemons have started in a trial';

export const FILTER_UNIT = readScript('filter-unit');

/** `words` are the arguments of `package-manager.sh`. */
export const formatTrial = (words: readonly string[]): string =>
  callScript('try-daemons', TRIAL_FOLDER, TRIAL_PASSED, ...words);
