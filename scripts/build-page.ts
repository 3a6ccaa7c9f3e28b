/** `build-page.ts FOLDER`: writes the web page, its worker, its font, the manual and the playground to a folder. */
import { hash } from 'node:crypto';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type BuildOptions, build, type Plugin } from 'esbuild';
import { buildManual } from './build-manual.ts';

const ROOT = join(import.meta.dirname, '..');
const SOURCE = join(ROOT, 'src/page');
const FONT = join(ROOT, 'node_modules/@fontsource-variable/inter/files/inter-latin-wght-normal.woff2');

const PURE_FOLDERS = ['src/core/', 'src/planning/'].map(folder => join(ROOT, folder));

/**
 * Drops a pure module of which the page uses nothing. esbuild cannot prove that a table at its top level has no effect, so the import of one
 * small function would bring the whole scheduler before the first paint.
 */
const PURE_MODULES: Plugin = {
  name: 'pure-modules',
  setup: ({ onResolve }) =>
    onResolve({ filter: /^\..*\.ts$/ }, ({ path, resolveDir }) => {
      const file = join(resolveDir, path);
      return PURE_FOLDERS.some(folder => file.startsWith(folder))
        ? { path: file, sideEffects: false }
        : undefined;
    }),
};

const OPTIONS = {
  absWorkingDir: SOURCE,
  bundle: true,
  platform: 'browser',
  format: 'esm',
  target: 'es2024',
  jsx: 'automatic',
  minify: true,
  metafile: true,
  define: { 'process.env.NODE_ENV': '"production"' },
  external: ['inter.woff2'],
  logLevel: 'warning',
} satisfies BuildOptions;

/** Returns the paths of the files that the page is made of. */
export async function buildPage(folder: string): Promise<readonly string[]> {
  const results = await Promise.all([
    build({ ...OPTIONS, entryPoints: ['../playground/playground.tsx'], write: false }),
    build({
      ...OPTIONS,
      entryPoints: { page: 'page.tsx', style: 'page.css', manual: 'manual.css' },
      splitting: true,
      plugins: [PURE_MODULES],
      outdir: folder,
    }),
    build({ ...OPTIONS, entryPoints: { planner: 'data/worker.ts' }, outdir: folder }),
  ]);
  for (const file of ['index.html', 'icon.svg']) copyFileSync(join(SOURCE, file), join(folder, file));
  copyFileSync(FONT, join(folder, 'inter.woff2'));
  buildManual(folder);
  writeFileSync(join(folder, 'playground.html'), embedFiles(folder, results[0].outputFiles[0]?.text ?? ''));
  return [
    FONT,
    ...results.flatMap(({ metafile }) => Object.keys(metafile.inputs).map(path => resolve(SOURCE, path))),
  ];
}

/** One file that works without a server. Its policy forbids all connections. */
function embedFiles(folder: string, code: string): string {
  const read = (name: string, encoding: BufferEncoding = 'utf8'): string =>
    readFileSync(join(folder, name), encoding);
  // In a script element, the begin of an HTML comment changes the parsing.
  const script = code.replaceAll('<!--', '\\x3c!--');
  const style = read('style.css').replace(
    'inter.woff2',
    `data:font/woff2;base64,${read('inter.woff2', 'base64')}`,
  );
  const policy = `default-src 'none'; script-src 'sha256-${hash('sha256', script, 'base64')}'; style-src 'unsafe-inline'; font-src data:; img-src data:`;
  return read('index.html')
    .replace('icon.svg', `data:image/svg+xml;base64,${read('icon.svg', 'base64')}`)
    .replace(
      /<link rel="stylesheet".*/,
      () => `<meta http-equiv="Content-Security-Policy" content="${policy}"><style>${style}</style>`,
    )
    .replace(/<script.*/, () => `<script type="module">${script}</script>`);
}

if (import.meta.main) await buildPage(resolve(process.argv[2] as string));
