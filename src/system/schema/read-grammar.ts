import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildGrammar } from '../../core/cib/schema/grammar.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { parseXml } from '../../core/xml/parse.ts';
import { findProjectFolder } from '../project-folder.ts';

let texts: readonly (readonly [name: string, text: string])[] | undefined;

/** Only the first call reads the files. A daemon makes it at its start. */
export function loadSchemaFiles(): NonNullable<typeof texts> {
  const folder = join(findProjectFolder(), 'schema');
  texts ??= readdirSync(folder)
    .filter(name => name.endsWith('.rng'))
    .map(name => [name, readFileSync(join(folder, name), 'utf8')]);
  return texts;
}

/** Reads the grammar of a schema, such as `pacemaker-3.9`. */
export function readGrammar(schema: string): XmlElement {
  const files = new Map(loadSchemaFiles().map(([name, text]) => [name, parseFile(`schema/${name}`, text)]));
  return buildGrammar(files, schema.replace('pacemaker-', ''));
}

function parseFile(path: string, text: string): XmlElement {
  const parsed = parseXml(text);
  if (!parsed.ok) throw new Error(`${path}: line ${parsed.line}: ${parsed.message}`);
  return parsed.root;
}
