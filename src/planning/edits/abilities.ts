/** Which ability of a user a change needs. */

import type { Ability } from '../../core/api/inventory.ts';
import { isCommandId } from '../../core/model/command-ids.ts';
import type { Difference } from '../base/statements.ts';
import { isTicketVerb, type Step } from '../base/steps.ts';

export function getStepAbility({ verb }: Pick<Step, 'verb'>): Ability {
  if (verb === 'fence' || verb === 'confirm' || isTicketVerb(verb)) return 'fence';
  return ['delete', 'remove', 'scale', 'capacity'].includes(verb) ? 'configure' : 'operate';
}

export function getDifferenceAbility({ id, before, after }: Difference): Ability {
  if (/^(?:role|acl_target|acl_group|user) /m.test(`${before}\n${after}`)) return 'give-access';
  const operating = id.startsWith('node ') ? /^(?:standby|maintenance)=/ : /^(?:target-role|is-managed)=/;
  const listOthers = (statement: string): string =>
    statement
      .split(/[\s\\]+/)
      .filter(word => !operating.test(word) && !['', 'meta', 'attributes'].includes(word))
      .join(' ');
  return isCommandId(id) || listOthers(before) === listOthers(after) ? 'operate' : 'configure';
}
