/** The files of a node as a report has them. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { type MaskOptions, maskNode } from '../../../src/tools/report/mask.ts';
import { createTestFolder } from './test-folder.ts';

export async function maskFiles(
  context: TestContext,
  files: Readonly<Record<string, string | Uint8Array>>,
  options: MaskOptions = {},
): Promise<Readonly<Record<string, string>> & { readonly folder: string }> {
  const root = createTestFolder(context);
  const [source, target] = [join(root, 'source'), join(root, 'target')];
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(source, name)), { recursive: true });
    writeFileSync(join(source, name), content);
  }
  await maskNode({ source, target }, options);
  const texts = Object.keys(files).map(name => [name, readFileSync(join(target, name), 'utf8')]);
  return { ...Object.fromEntries(texts), folder: target };
}
