import { type CommandRunner, type HostResult, quoteForShell } from './host-command.ts';

/** A file on a host. Without `host`, on this one. */
interface HostFile {
  readonly host?: string | undefined;
  readonly path: string;
}

const optionalHost = (host: string | undefined) => (host === undefined ? {} : { host });

/** The content is the output of the result. */
export const readHostFile = (runCommand: CommandRunner, { host, path }: HostFile): Promise<HostResult> =>
  runCommand({ ...optionalHost(host), script: `cat -- ${quoteForShell(path)}` });

/** Replaces a file, so that no reader sees a part of it. Creates its folder if necessary. Without `mode`, the file keeps its permissions. */
export function writeHostFile(
  runCommand: CommandRunner,
  { host, path, content, mode }: HostFile & { readonly content: string | Uint8Array; readonly mode?: string },
): Promise<HostResult> {
  // `readHostFile` returns U+FFFD for a byte that is not UTF-8, which must not replace that byte in the file.
  const line =
    typeof content === 'string' ? content.split('\n').findIndex(text => text.includes('\ufffd')) + 1 : 0;
  if (line > 0)
    return Promise.resolve({
      status: 1,
      output: '',
      errors: `line ${line} is not valid UTF-8; save the file as UTF-8`,
    });
  const newMode = mode ?? '"$(stat -L -c %a "$file" 2>/dev/null || echo 644)"';
  const script = `file=${quoteForShell(path)}
umask 077
mkdir -p -m 755 "\${file%/*}" && cat > "$file.new" && chmod ${newMode} "$file.new" && mv "$file.new" "$file"`;
  return runCommand({ ...optionalHost(host), script, input: content });
}
