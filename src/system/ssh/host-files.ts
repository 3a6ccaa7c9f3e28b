import { type CommandRunner, type HostResult, quoteForShell, type Script } from './host-command.ts';
import { formatShellCall } from './shell-files.ts';

/** A file on a host. Without `host`, on this one. */
interface HostFile {
  readonly host?: string | undefined;
  readonly path: string;
}

const optionalHost = (host: string | undefined) => (host === undefined ? {} : { host });

export interface FileContent {
  readonly path: string;
  readonly content: string | Uint8Array;
  /** Without it, the file keeps its permissions. */
  readonly mode?: string;
  /** The owner by name. The writer stands in for one that the host lacks. */
  readonly owner?: { readonly user: string; readonly group: string };
  /** The owners and modes for the missing folders above the file, outermost first. */
  readonly folders?: readonly FileEntry[];
}

export type FileEntry = Required<Pick<FileContent, 'path' | 'mode' | 'owner'>>;

/** The content is the output of the result. */
export function readHostFile(runCommand: CommandRunner, { host, path }: HostFile): Promise<HostResult> {
  const operation = { kind: 'read-file', path };
  return runCommand({ ...optionalHost(host), operation, script: `cat -- ${quoteForShell(path)}` });
}

/** Replaces a file, and creates its folder if necessary. For a text that must not be written, returns the failure. */
export function createFileWrite({
  path,
  content,
  mode,
  owner,
  folders = [],
}: FileContent): Script | HostResult {
  // `readHostFile` returns U+FFFD for a byte that is not UTF-8, which must not replace that byte in the file.
  const line =
    typeof content === 'string' ? content.split('\n').findIndex(text => text.includes('\ufffd')) + 1 : 0;
  if (line > 0)
    return {
      status: 1,
      output: '',
      errors: `line ${line} is not valid UTF-8; save the file as UTF-8`,
    };
  const script = formatShellCall(
    'system/ssh/write-file.sh',
    ...[path, mode ?? '', Buffer.byteLength(content), owner?.user ?? '', owner?.group ?? ''],
    ...folders.flatMap(folder => [folder.path, folder.mode, folder.owner.user, folder.owner.group]),
  );
  return { script, input: content };
}

export async function writeHostFile(
  runCommand: CommandRunner,
  { host, ...file }: HostFile & FileContent,
): Promise<HostResult> {
  const write = createFileWrite(file);
  const operation = { kind: 'write-file', ...file };
  return 'script' in write ? runCommand({ ...optionalHost(host), ...write, operation }) : write;
}
