/** All deliberate bugs in the code of the daemons. */

import { ATTRIBUTES_BUGS } from './attributes.ts';
import { CIB_MANAGER_BUGS } from './cib-manager.ts';
import { CLUSTER_BUGS } from './cluster.ts';
import type { CodeBug } from './code-bug.ts';
import { CONTROLLER_BUGS } from './controller.ts';
import { CONTROLLER_INVARIANT_BUGS } from './controller-invariants.ts';
import { EXECUTOR_BUGS } from './executor.ts';
import { FENCER_BUGS } from './fencer.ts';
import { INVARIANT_BUGS } from './invariants.ts';
import { LONG_ACTION_BUGS } from './long-actions.ts';

/** Environment variable with the name of the bug that `apply.ts` applies. */
export const CODE_BUG_VARIABLE = 'PCMK_code_bug';

export const CODE_BUGS: readonly CodeBug[] = [
  ...CLUSTER_BUGS,
  ...CIB_MANAGER_BUGS,
  ...CONTROLLER_BUGS,
  ...CONTROLLER_INVARIANT_BUGS,
  ...FENCER_BUGS,
  ...LONG_ACTION_BUGS,
  ...EXECUTOR_BUGS,
  ...ATTRIBUTES_BUGS,
  ...INVARIANT_BUGS,
];
