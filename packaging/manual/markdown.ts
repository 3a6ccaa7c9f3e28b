/** The parts of generated pages in Markdown. */

export const formatTable = (header: readonly string[], rows: readonly (readonly string[])[]): string =>
  [header, header.map(() => '---'), ...rows].map(cells => `| ${cells.join(' | ')} |`).join('\n');

export const formatBullets = (items: readonly string[]): string => items.map(item => `- ${item}`).join('\n');

export const escapeText = (text: string): string => text.replace(/[*<[\\]/g, '\\$&');
