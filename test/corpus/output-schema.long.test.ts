import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { RelaxNGValidator, XmlDocument } from 'libxml2-wasm';
import { xmlRegisterFsInputProviders } from 'libxml2-wasm/lib/nodejs.mjs';
import { tool } from '../../src/tools/crm-simulate.ts';
import { executeTool } from '../../src/tools/shared/tool.ts';
import { inputPath, readCases, skipWithoutCases } from './cases.ts';

/** Pacemaker's schema of the XML output of its commands. */
const SCHEMA = '/usr/share/pacemaker/api/api-result.rng';

/** Options for all sections that the tool can print. */
const ALL_SECTIONS = ['-S', '-s', '-U', '-A', '-c'];
/** Options for some of the sections. Each entry is used for a quarter of the cases. */
const SOME_SECTIONS: readonly (readonly string[])[] = [['-S'], ['-R', '-s'], ['-U'], []];

const missing = existsSync(SCHEMA) ? false : `${SCHEMA} is not installed (Debian: package pacemaker-common)`;

test("the XML output of crm_simulate for every case is valid against Pacemaker's schema", {
  skip: skipWithoutCases || missing,
}, async () => {
  xmlRegisterFsInputProviders();
  using schema = XmlDocument.fromBuffer(readFileSync(SCHEMA), { url: pathToFileURL(SCHEMA).href });
  using validator = RelaxNGValidator.fromDoc(schema);
  const errors: string[] = [];
  for (const [index, { name, args }] of readCases().entries()) {
    for (const view of [ALL_SECTIONS, SOME_SECTIONS[index % SOME_SECTIONS.length] ?? []]) {
      const commandLine = ['-x', inputPath(name), ...view, ...args, '--output-as=xml'];
      const printed = await runTool(commandLine);
      using document = XmlDocument.fromString(printed);
      try {
        validator.validate(document);
      } catch (error) {
        errors.push(`${name} ${view.join(' ')}: ${error instanceof Error ? error.message : error}`);
      }
    }
  }
  assert.deepEqual(errors, []);
});

async function runTool(words: readonly string[]): Promise<string> {
  const printed: string[] = [];
  const exit = await executeTool(tool, {
    args: words,
    environment: {},
    writeOutput: text => printed.push(text),
    writeError: text => assert.match(text, /^Schema validation of configuration is disabled/),
  });
  assert.equal(exit, 'ok');
  return printed.join('');
}
