/** The node attributes in which the agent of a replicated store describes its copy. Their names and forms are a released format. */

export const nameCopyAttributes = (resource: string) => ({
  score: `master-${resource}`,
  /** The state for people: a condition, and after a colon its details. */
  state: `${resource}-state`,
  /** A report as JSON. It changes with each monitor, so it is private: it is not in the CIB, and causes no transition. */
  report: `${resource}-report`,
});

export const joinState = (condition: string, details?: string): string =>
  details ? `${condition}: ${details}` : condition;

export function parseState(text: string): { readonly condition: string; readonly details: string } {
  const [condition = '', ...details] = text.split(': ');
  return { condition, details: details.join(': ') };
}
