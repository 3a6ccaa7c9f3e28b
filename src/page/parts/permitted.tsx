/** A user sees no control whose request the cluster would refuse. */
import type { ReactNode } from 'react';
import type { Ability } from '../../core/api/inventory.ts';
import { useLive } from '../data/live.ts';

export const useAbility = (ability: Ability): boolean => useLive().abilities.includes(ability);

export const Permitted = ({
  to,
  children,
}: {
  readonly to: Ability;
  readonly children: ReactNode;
}): ReactNode => useAbility(to) && children;
