/** `crm service scale`. */

import { isExpectedFailure } from '../../core/base/failure.ts';
import { planScaling } from '../../planning/edits/scaling.ts';
import { hostTime } from '../../system/clock.ts';
import { changeConfiguration } from '../cib/commit.ts';
import type { Session } from '../session/session.ts';

export async function scaleService(session: Session, words: readonly string[]): Promise<boolean> {
  const [subject, number = '', ...others] = words;
  if (subject === undefined || !/^\d+$/.test(number) || others.length > 0)
    return session.error('usage: scale SERVICE NUMBER');

  return changeConfiguration(session, cib => {
    const scaling = planScaling({ cib, ...hostTime() }, { verb: 'scale', subject, copies: Number(number) });
    if (!isExpectedFailure(scaling)) for (const warning of scaling.warnings) session.warn(warning);
    return scaling;
  });
}
