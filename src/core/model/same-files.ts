/** The meta attribute `same-files`: the paths that a service needs on each of its nodes. */

export const SAME_FILES = 'same-files';

/** Its words, without trailing slashes. */
export const parseSameFiles = (value: string | undefined): readonly string[] =>
  (value?.match(/\S+/g) ?? []).map(path => path.replace(/(?<=.)\/+$/, ''));

/** Why a word names no file. A comma within the name of a file is allowed. */
export function findPathMistake(path: string): string | undefined {
  if (/^,|,\/|,$/.test(path)) return `${SAME_FILES} separates its paths by spaces, not by commas: ${path}`;
  if (!path.startsWith('/')) return `${SAME_FILES} needs absolute paths: ${path}`;
  if (/[*?]|\{.*,.*\}/.test(path)) return `${SAME_FILES} expands no wildcard, so name the folder: ${path}`;
  return undefined;
}

/** A sentence on the first word that can never be compared. */
export const findSameFilesMistake = (value: string): string | undefined =>
  parseSameFiles(value).map(findPathMistake).find(Boolean);
