const MAX_TYPING_ERRORS = 2;

/** Finds the candidate of which the name is most likely a misspelling. */
export function findSimilarName(name: string, candidates: readonly string[]): string | undefined {
  const distances = candidates.map(candidate => countEdits(name.toLowerCase(), candidate.toLowerCase()));
  const smallest = Math.min(...distances);
  const isSimilar = smallest <= Math.min(MAX_TYPING_ERRORS, name.length / 2);
  return isSimilar ? candidates[distances.indexOf(smallest)] : undefined;
}

/** The Levenshtein distance. */
function countEdits(from: string, to: string): number {
  let row = Array.from({ length: to.length + 1 }, (_, i) => i);
  for (const letter of from) {
    const previous = row;
    row = [];
    for (const [i, above] of previous.entries()) {
      const replacement = (previous[i - 1] ?? Infinity) + (letter === to[i - 1] ? 0 : 1);
      row.push(Math.min(above + 1, (row.at(-1) ?? Infinity) + 1, replacement));
    }
  }
  return row.at(-1) ?? 0;
}
