/** The files in the folder beside the data. docs/internals/formats.md lists them. */
import { createHmac } from 'node:crypto';
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { deleteDurably, readText, writeDurably } from '../../agents/files.ts';
import type { Mark } from '../../core/replication/position.ts';
import { NO_PASSWORD } from '../../core/replication/states.ts';
import type { Instance } from './instance.ts';

interface SideFiles {
  /** The same on all nodes. All passwords, and the key for new copies, follow from it. */
  readonly secret: string;
  readonly mark: Mark;
  /** A new copy is complete, and takes the place of the data. `isOwn`: the agent has written the old data. */
  readonly exchange: { readonly phase: 'keeping' | 'arriving'; readonly isOwn: boolean };
  /** The primary is restarted for the new copy of its only standby. */
  readonly 'awaits-copy': true;
  /** The old data of the last new copy. */
  readonly kept: { readonly folder: string; readonly isOwn: boolean };
}

export function readSideFile<Name extends keyof SideFiles>(
  { side }: Instance,
  name: Name,
): SideFiles[Name] | undefined {
  const text = readText(join(side, name));
  return text === undefined ? undefined : JSON.parse(text);
}

export function writeSideFile<Name extends keyof SideFiles>(
  { side }: Instance,
  name: Name,
  content: SideFiles[Name],
): void {
  mkdirSync(side, { recursive: true, mode: 0o700 });
  writeDurably(join(side, name), `${JSON.stringify(content)}\n`);
}

export function deleteSideFile({ side }: Instance, name: keyof SideFiles): void {
  if (existsSync(join(side, name))) deleteDurably(join(side, name));
}

export function deriveKey(instance: Instance, purpose: 'agent' | 'replication' | 'copy'): Buffer {
  const secret = readSideFile(instance, 'secret');
  if (secret === undefined) throw new Error(NO_PASSWORD);
  return createHmac('sha256', secret).update(purpose).digest();
}

/** `CHANGE MASTER` takes 32 characters. The prefix satisfies the plugins that demand each class of characters. */
export const derivePassword = (instance: Instance, purpose: 'agent' | 'replication'): string =>
  `Aa1-${deriveKey(instance, purpose).toString('base64url').slice(0, 28)}`;
