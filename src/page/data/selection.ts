/** The page, the selection and the filters, as part of the address: a colleague can open the same view. */
import { Store, useStore } from './store.ts';

const FIELDS = [
  'page',
  'view',
  'resource',
  'node',
  'filter',
  'find',
  'event',
  'incident',
  'lost',
  'standby',
  'revoked',
  'failed',
  'seed',
  'faults',
] as const;

/** An absent field is empty. Lists have commas. */
export type Selection = Readonly<Record<(typeof FIELDS)[number], string>>;

function parse(search: string): Selection {
  const values = new URLSearchParams(search);
  return Object.fromEntries(FIELDS.map(field => [field, values.get(field) ?? ''])) as Selection;
}

export const selection = new Store(parse(location.search));
addEventListener('popstate', () => selection.set(parse(location.search)));

export const useSelection = (): Selection => useStore(selection);

/** Another page begins without a selection; only the simulation of the playground continues. */
export function formatAddress(change: Partial<Selection>): string {
  const { page, seed, faults } = selection.get();
  const kept = (change.page ?? page) === page ? selection.get() : { seed, faults };
  return `?${new URLSearchParams(Object.entries({ ...kept, ...change }).filter(([, value]) => value !== ''))}`;
}

export function select(change: Partial<Selection>): void {
  const address = formatAddress(change);
  const isOtherPage = parse(address).page !== selection.get().page;
  history[isOtherPage ? 'pushState' : 'replaceState'](null, '', address);
  selection.set(parse(address));
  if (isOtherPage) scrollTo(0, 0);
}

export const splitList = (text: string): readonly string[] => text.split(',').filter(Boolean);
