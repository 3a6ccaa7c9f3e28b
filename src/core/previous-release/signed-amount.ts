/**
 * 0.8.0 ignores the `amount` of an attribute update, and takes its `value`: the sum by the table of the sender. A peer that added the
 * amount could get another result, so no node sends it. Until then, two simultaneous updates with a sign can count once.
 *
 * Delete that sum in `createMessage` of the attribute manager together with this file.
 */

export const omitAmount = <Update extends { readonly amount?: number | undefined }>({
  amount: _,
  ...update
}: Update): Omit<Update, 'amount'> => update;
