import { readPage } from '../manual/pages.ts';

export { readPage };

/** The lines of all `sh` blocks of a page in `docs/`, or of one of its sections. */
export function readCommands(page: string): readonly string[] {
  const text = readPage(page);
  return [...text.matchAll(/^```sh\n(.*?)^```/gms)].flatMap(([, block = '']) => block.trim().split('\n'));
}

/** The same, in the parts that begin with a comment such as `# on node1`. The hosts have no package archive. */
export const readParts = (page: string, nodes: readonly string[]) => splitParts(readCommands(page), nodes);

export function splitParts(lines: readonly string[], nodes: readonly string[]) {
  const parts: { hosts: readonly string[]; commands: string[] }[] = [];
  // A here-document belongs to its command.
  for (const line of lines.join('\n').match(/^.*<<'?END'?\n[\s\S]*?^END$|^.+/gm) ?? []) {
    if (line.startsWith('# on ')) parts.push({ hosts: line.match(/node\d/g) ?? nodes, commands: [] });
    else if (!line.startsWith('apt-get')) parts.at(-1)?.commands.push(line);
  }
  return parts;
}

/** Replaces the fence device in a command of the manual: the hosts have no IPMI. */
export const useLabPower = (command: string): string =>
  command
    .replace(/stonith:fence_\w+ params .* (pcmk_host_\w+=.*)$/, 'stonith:fence_lab params $1')
    .replace(/(node\d):\d(?=[;"])/g, '$1:$1');
