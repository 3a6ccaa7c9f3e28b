import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';

/** A new folder, which is deleted after the test. */
export function createTestFolder(context: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'test-'));
  context.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** The id of an account and a group without permissions. */
export const NOBODY = 65_534;

export const REQUIRES_ROOT = { skip: process.getuid?.() !== 0 && 'only root can switch to another account' };
