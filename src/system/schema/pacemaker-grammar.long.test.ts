/**
 * Compares with the schemas of an installed Pacemaker. `PCMK_schema_directory` selects those of another release, and
 * `SCHEMA_DOCUMENTS` the number of documents for each version.
 */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { RelaxNGValidator, XmlDocument } from 'libxml2-wasm';
import { xmlRegisterFsInputProviders } from 'libxml2-wasm/lib/nodejs.mjs';
import { DocumentGenerator } from '../../../test/support/data/random-document.ts';
import { Random } from '../../core/base/random.ts';
import { SCHEMAS } from '../../core/cib/schema/versions.ts';
import { withAttribute, type XmlElement } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { SchemaValidator } from './schema-validator.ts';

const FOLDER = process.env.PCMK_schema_directory ?? '/usr/share/pacemaker';
const COUNT = Number(process.env.SCHEMA_DOCUMENTS ?? 60);

const schemas = SCHEMAS.filter(schema => existsSync(join(FOLDER, `${schema}.rng`)));
const skip = schemas.length === 0 && `${FOLDER} has no schemas (Debian: package pacemaker-common)`;

function isValid(validator: RelaxNGValidator, cib: XmlElement): boolean {
  using document = XmlDocument.fromString(formatXml(cib));
  try {
    validator.validate(document);
    return true;
  } catch {
    return false;
  }
}

test("each generated CIB that Pacemaker's schema accepts is accepted", { skip }, context => {
  xmlRegisterFsInputProviders();
  const generator = new DocumentGenerator(FOLDER, new Random(1));
  const validator = new SchemaValidator();
  const versionsByProblem = new Map<string, Set<string>>();
  let validCount = 0;
  for (const schema of schemas) {
    const path = join(FOLDER, `${schema}.rng`);
    using grammar = XmlDocument.fromBuffer(readFileSync(path), { url: pathToFileURL(path).href });
    using reference = RelaxNGValidator.fromDoc(grammar);
    for (let i = 0; i < COUNT; i += 1) {
      const cib = withAttribute(generator.generate(`${schema}.rng`), 'validate-with', schema);
      if (!isValid(reference, cib)) continue;
      validCount += 1;
      for (const { tag, message } of validator.check(cib)) {
        const problem = `${tag}: ${message.replace(/"[^"]*"|(?<=^ID )\S*/g, '…')}`;
        versionsByProblem.set(problem, (versionsByProblem.get(problem) ?? new Set()).add(schema.slice(10)));
      }
    }
  }
  context.diagnostic(`${validCount} valid documents of ${schemas.length} versions`);
  assert.ok(validCount > (schemas.length * COUNT) / 3);
  assert.deepEqual(
    [...versionsByProblem].map(([problem, versions]) => `${problem} in ${[...versions].join(' ')}`),
    [],
  );
});
