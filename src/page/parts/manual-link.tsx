import type { ReactNode } from 'react';
import { useLive } from '../data/live.ts';
import { getManualAddress } from '../manual-paths.ts';

interface ManualLinkProps {
  /** Relative to docs/, such as `operating/fencing.md#devices`. */
  readonly page: string;
  readonly children?: ReactNode;
}

/** Opens another tab, so that a form keeps its values. The playground is one file without a server, and has no manual. */
export const ManualLink = ({ page, children = 'Manual' }: ManualLinkProps): ReactNode =>
  useLive().login !== undefined && (
    <a className="manual-link" href={getManualAddress(page)} target="_blank" rel="noopener">
      {children}
    </a>
  );
