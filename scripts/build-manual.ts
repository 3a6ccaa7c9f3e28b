/** Renders the manual for the web server: its index, and each file of the repository that a link leads to. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { Marked, Renderer, type RendererObject } from 'marked';
import { getPagePath } from '../src/page/manual-paths.ts';

const ROOT = join(import.meta.dirname, '..');
const INDEX = 'docs/README.md';
const OTHER_SITE = /^[a-z]+:/;

interface Page {
  /** Both are HTML. */
  readonly title: string;
  readonly body: string;
  /** The files that it links to, relative to the root of the repository. */
  readonly links: readonly string[];
  /** The files that it needs unchanged: its pictures, or the file to download. */
  readonly copies: readonly string[];
}

/** `folder` has the files of the page. */
export function buildManual(folder: string): void {
  const write = (path: string, content: string | Buffer): void => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  };

  // The loop also visits the files that it adds.
  const files = new Set([INDEX]);
  for (const file of files) {
    const text = readFileSync(join(ROOT, file), 'utf8');
    const page = file.endsWith('.md') ? renderDocument(file, text) : renderPlainFile(file, text);
    write(getPagePath(file), formatPage(file, page));
    for (const copy of page.copies) write(join('manual', copy), readFileSync(join(ROOT, copy)));
    for (const link of page.links) files.add(link);
  }
}

/** The anchor that GitHub and GitLab give to a heading. */
const formatAnchor = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/[^\w -]/g, '')
    .replaceAll(' ', '-');

const escapeHtml = (text: string): string =>
  text.replace(/[&<>"]/g, character => `&#${character.charCodeAt(0)};`);

function renderDocument(file: string, markdown: string): Page {
  const headings: { readonly depth: number; readonly anchor: string; readonly html: string }[] = [];
  const links: string[] = [];
  const copies: string[] = [];

  const renderer: RendererObject = {
    heading({ depth, text, tokens }) {
      // The changelog has the same headings for each version.
      const isTaken = (anchor: string): boolean => headings.some(heading => heading.anchor === anchor);
      let anchor = formatAnchor(text);
      for (let i = 1; isTaken(anchor); i += 1) anchor = `${formatAnchor(text)}-${i}`;

      const html = this.parser.parseInline(tokens);
      headings.push({ depth, anchor, html });
      return `<h${depth} id="${anchor}">${html}</h${depth}>\n`;
    },
    link({ href, text, tokens }) {
      const html = this.parser.parseInline(tokens);
      // A server often has no internet. The reader can copy the address.
      if (OTHER_SITE.test(href)) return text === href ? html : `${html} (<code>${escapeHtml(href)}</code>)`;

      const [path = '', anchor] = href.split('#');
      const target = path === '' ? file : join(dirname(file), path);
      links.push(target);
      return `<a href="${formatLink(file, getPagePath(target))}${anchor === undefined ? '' : `#${anchor}`}">${html}</a>`;
    },
    image({ href, text }) {
      copies.push(join(dirname(file), href));
      return `<img src="${escapeHtml(href)}" alt="${escapeHtml(text)}">`;
    },
    // The comments are for the tests of the manual. Any other markup is a placeholder, such as <node>.
    html: ({ text }) => escapeHtml(text.replace(/<!--.*?-->/gs, '')),
    code: ({ text }) => formatBlock(text),
    table(token) {
      return `<div class="table" tabindex="0">${Renderer.prototype.table.call(this, token)}</div>\n`;
    },
    // A screen reader would announce an empty heading.
    tablecell(cell) {
      return cell.text === '' ? '<td></td>' : false;
    },
  };

  const html = new Marked({ renderer }).parse(markdown, { async: false });
  const sections = headings.filter(({ depth }) => depth === 2);
  const items = sections.map(({ anchor, html }) => `<li><a href="#${anchor}">${html}</a></li>`);
  const contents = items.length > 1 ? `<nav aria-label="Sections"><ul>${items.join('')}</ul></nav>` : '';
  return {
    title: headings[0]?.html.replace(/<[^>]*>/g, '') ?? basename(file),
    body: html.replace('</h1>', () => `</h1>\n${contents}`),
    links,
    copies,
  };
}

/** An example, or the licence. */
function renderPlainFile(file: string, text: string): Page {
  const name = escapeHtml(basename(file));
  const body = `<h1>${name}</h1>\n<p><a href="${name}" download="${name}">Download this file</a></p>\n${formatBlock(text)}`;
  return { title: name, body, links: [], copies: [file] };
}

/** A wide block scrolls, also by keyboard. */
const formatBlock = (text: string): string => `<pre tabindex="0"><code>${escapeHtml(text)}</code></pre>\n`;

/** The way from the page of `file` to another file of the web page. */
const formatLink = (file: string, path: string): string => relative(dirname(getPagePath(file)), path);

const formatPage = (file: string, { title, body }: Page): string => `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${title}</title>
<link rel="icon" href="${formatLink(file, 'icon.svg')}">
<link rel="stylesheet" href="${formatLink(file, 'manual.css')}">
</head>
<body>
<header>
<a href="${formatLink(file, getPagePath(INDEX))}">Manual of pacemaker-ts</a>
<a href="${formatLink(file, '.')}/">To the cluster</a>
</header>
<main>
${body}</main>
</body>
</html>
`;
