/** The databases whose agents share the election: its record, its scores and its states. */

export const PRODUCTS = ['PostgreSQL', 'MariaDB'] as const;

/** It is also the type of the agent. */
export type Product = (typeof PRODUCTS)[number];

export const findProduct = (
  agent: { readonly provider?: string | undefined; readonly type: string } | undefined,
): Product | undefined =>
  agent?.provider === 'pacemaker' ? PRODUCTS.find(product => product === agent.type) : undefined;
