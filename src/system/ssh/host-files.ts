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

/** Replaces a file, so that no reader sees a part of it. Creates its folder if necessary. */
export function writeHostFile(
  runCommand: CommandRunner,
  {
    host,
    path,
    content,
    mode = '644',
  }: HostFile & { readonly content: string | Uint8Array; readonly mode?: string },
): Promise<HostResult> {
  const script = `file=${quoteForShell(path)}
umask 077
mkdir -p -m 755 "\${file%/*}" && cat > "$file.new" && chmod ${mode} "$file.new" && mv "$file.new" "$file"`;
  return runCommand({ ...optionalHost(host), script, input: content });
}
