/** The command that ends a problem, in two forms: as a line for a terminal, and as data for the buttons of the web page. */

export const CORRECTION_VERBS = ['cleanup', 'retry', 'clear', 'fence'] as const;

/** A `Step` of `planning/base/steps.ts`. */
export interface CorrectionStep {
  readonly verb: (typeof CORRECTION_VERBS)[number];
  /** Id of the resource; for `fence`, name of the node. */
  readonly subject: string;
  /** Restricts a `cleanup` to this node. */
  readonly node?: string | undefined;
}

export type Correction =
  | { readonly kind: 'step'; readonly step: CorrectionStep }
  /** A statement in crm syntax. */
  | { readonly kind: 'update'; readonly update: string };

/** The two fields of a problem. A finder gets both from one call, so that the button and the printed command make the same change. */
export interface Offer {
  readonly command: string;
  readonly correction?: Correction | undefined;
}

export function offerStep(step: CorrectionStep): Offer {
  const { verb, subject, node } = step;
  const words = ['crm', verb === 'fence' ? 'node' : 'resource', verb, subject];
  const command = (node === undefined ? words : [...words, node]).join(' ');
  return { command, correction: { kind: 'step', step } };
}

export const offerUpdate = (update: string): Offer => ({
  command: `crm configure ${update}`,
  correction: { kind: 'update', update },
});
