/** Facts about `agents/ocf/pacemaker/gate`, for the recipe, the health and the CIB manager. */

interface Agent {
  readonly provider?: string | undefined;
  readonly type?: string | undefined;
}

export const isGateAgent = ({ provider, type }: Agent): boolean =>
  provider === 'pacemaker' && type === 'gate';

/** A node attribute with the reason, while `open` fails on that node. */
export const nameOpenFailure = (gate: string): string => `${gate}-open-failure`;

export interface GatePlace {
  /** The other side of its colocation, such as `shop` or `db:Promoted`. */
  readonly beside: string;
  /** It starts after these resources, so it closes before the first of them stops. */
  readonly after: readonly string[];
}
