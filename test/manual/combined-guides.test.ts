/** A reader follows several guides on one cluster. An id or an address in two of them would replace or stop the first service. */
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { basename, extname } from 'node:path';
import { test } from 'node:test';
import { listChanges } from './guides.ts';
import { PAGES, ROOT, readFile } from './pages.ts';

/** Services that several pages describe, with the names that these may share. */
const SHARED_SERVICES = [
  {
    names: ['site', 'site-ip', 'web', '10.77.0.110'],
    pages: ['three-servers', 'how-a-cluster-works', 'resources', 'placement', 'failures', 'other-tools'],
  },
  { names: ['database'], pages: ['postgresql', 'resources'] },
  // A database keeps its address when it changes from pgsqlms to the other agent.
  { names: ['10.77.0.100'], pages: ['postgresql', 'replicated-database', 'postgresql-changes'] },
  // A major upgrade and a restore set the database up again.
  {
    names: [
      'postgresql',
      'postgresql-server',
      'postgresql-address',
      'postgresql-address-with-primary',
      'postgresql-address-after-promotion',
    ],
    pages: ['replicated-database', 'postgresql-changes', 'drills-and-backup'],
  },
  {
    names: [
      'mariadb',
      'mariadb-server',
      'mariadb-address',
      'mariadb-address-with-primary',
      'mariadb-address-after-promotion',
    ],
    pages: ['mariadb', 'drills-and-backup'],
  },
];

const ID =
  /(?<=(?:^|^ {4}|crm configure )(?:primitive|group|clone|ms|location|colocation|order|rsc_ticket|alert|role) |pcs resource create |cs_\w+ \{ '|<\w+ id=")[\w-]+/gm;
const ADDRESS = /(?<=IPaddr2[\s\\]+(?:params )?ip=)[\d.]+/g;

/** The ids and the addresses that a page or an example creates. A file that a page loads counts as an example only. */
function listNames(path: string, text: string): readonly string[] {
  const blocks = text.match(/^```[\s\S]*?^```|^(?: {4}|<!-- \$ ).*/gm) ?? [];
  const changes = listChanges(text.replace(/load update \/.*/g, ''));
  const code = path.endsWith('.crm') ? text : [...blocks, ...changes].join('\n');
  return [...new Set([ID, ADDRESS].flatMap(pattern => code.match(pattern) ?? []))];
}

function listCollisions(files: readonly (readonly [path: string, text: string])[]): readonly string[] {
  const uses = files.flatMap(([path, text]) =>
    listNames(path, text).map(name => ({ name, page: basename(path, extname(path)) })),
  );
  return [...Map.groupBy(uses, ({ name }) => name)].flatMap(([name, users]) => {
    const pages = users.map(({ page }) => page);
    const allowed = SHARED_SERVICES.find(({ names }) => names.includes(name))?.pages ?? [];
    return pages.length === 1 || pages.every(page => allowed.includes(page))
      ? []
      : `${name}: ${pages.join(', ')}`;
  });
}

test('no two guides or examples use the same id or address for different services', () => {
  const pages = [...PAGES].filter(([path]) => /^docs\/(?:start|concepts|operating)\//.test(path));
  const examples = globSync('docs/examples/*.crm', { cwd: ROOT }).map(
    path => [path, readFile(path)] as const,
  );
  assert.deepEqual(listCollisions([...pages, ...examples]), []);
});

test('a collision is found between a recipe, a command and a file', () => {
  const collisions = listCollisions([
    ['recipe.md', '```sh\ncrm script run nginx id=site ip=192.0.2.7\n```'],
    ['three-servers.md', '    crm configure group site disk'],
    ['file.crm', 'primitive vip IPaddr2 \\\n\tparams ip=192.0.2.7'],
  ]);
  assert.deepEqual(collisions, ['site: recipe, three-servers', '192.0.2.7: recipe, file']);
});
