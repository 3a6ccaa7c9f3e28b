import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildGrammar } from '../../core/cib/schema/grammar.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { parseXml } from '../../core/xml/parse.ts';
import { findProjectFolder } from '../project-folder.ts';

/** Reads the grammar of a schema, such as `pacemaker-3.9`. */
export function readGrammar(schema: string): XmlElement {
  const folder = join(findProjectFolder(), 'schema');
  const names = readdirSync(folder).filter(name => name.endsWith('.rng'));
  const files = new Map(names.map(name => [name, readFile(join(folder, name))]));
  return buildGrammar(files, schema.replace('pacemaker-', ''));
}

function readFile(path: string): XmlElement {
  const parsed = parseXml(readFileSync(path, 'utf8'));
  if (!parsed.ok) throw new Error(`${path}: line ${parsed.line}: ${parsed.message}`);
  return parsed.root;
}
