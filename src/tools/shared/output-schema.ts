/** pcs checks the XML of the tools against the schema that the host has, so the tools follow that schema. */
import { readFileSync } from 'node:fs';
import type { Environment } from '../../client/open.ts';

const SCHEMA_FOLDER = '/usr/share/pacemaker';

/** The N of the host's output schema 2.N, if the host has one. */
export function findOutputSchema({
  PCMK_schema_directory: folder,
  output_grammar: sent,
}: Environment): number | undefined {
  let grammar: string;
  try {
    // The caller of a tool inside `pacemakerd` has read the file, so that the daemon needs no disk.
    grammar = sent ?? readFileSync(`${folder || SCHEMA_FOLDER}/api/api-result.rng`, 'utf8');
  } catch {
    return undefined;
  }
  // The grammar has no version itself, but each file that it includes has one in its name.
  const versions = [...grammar.matchAll(/-2\.(\d+)\.rng/g)].map(([, minor]) => Number(minor));
  return versions.length === 0 ? undefined : Math.max(...versions);
}
