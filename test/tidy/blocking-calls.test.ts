/** No event loop waits for the host: see `src/system/blocking-queue.ts`. */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { AT_START, NEVER_BLOCKED } from './blocking-calls.ts';

const SOURCE = join(import.meta.dirname, '../../src');
const DAEMON_CODE = /^(?:host|web|programs)\//;
/** Functions of Node.js and of the C library that wait for a disk, a log, a name service or a program. */
const BLOCKING =
  /\b(?!(?:close|inflate|deflate|gzip|gunzip|compress)\w*Sync)[a-z]\w*Sync\b(?!\(\s*['`]\/(?:proc|sys|run)\b)|\bprocess\.std(?:out|err)\.write|\bconsole\.|\bAtomics\.wait\b|(?<!await [\w().]*)\b(?:userInfo|syslog|initgroups|findAccount|get(?:pw|gr)(?:nam|[ug]id|ouplist))\(/;
/** The first line of a declaration at the top of a formatted file, or of a method. */
const HEAD =
  /^(?:(?:export )?(?:async )?(?:function\*?|const|let|class) (\w+)| {2}(?:(?:static|async|get) )*(?!if|for|while|switch)(#?\w+)(?:<.*>)?\()/;

interface Declaration {
  /** `FILE NAME` */
  readonly id: string;
  code: string;
  readonly findId: (name: string) => string;
}

function listDeclarations(path: string, text: string): readonly Declaration[] {
  const origins = new Map<string, string>();
  const code = text
    .replace(/^\s*\/\*[\s\S]*?\*\/|(?:^| )\/\/ .*|^if \(import\.meta\.main.*/gm, '')
    .replace(/^import ([^;]*) from '([^']*)';/gm, (_, names: string, target: string) => {
      for (const name of names.split(/\W+/)) origins.set(name, join(dirname(path), target));
      return '';
    });
  const findId = (name: string) => `${origins.get(name) ?? path} ${name}`;
  let current: Declaration = { id: `${path} top`, code: '', findId };
  const declarations = [current];
  let isInClass = false;
  for (const line of code.split('\n')) {
    const [, outer, method] = HEAD.exec(line) ?? [];
    if (outer !== undefined) isInClass = /\bclass /.test(line);
    const name = outer ?? (isInClass ? method : undefined);
    if (name !== undefined) {
      current = { id: `${path} ${name}`, code: '', findId };
      declarations.push(current);
    }
    current.code += `${line}\n`;
  }
  return declarations;
}

function isListed(list: Readonly<Record<string, string>>, id: string): boolean {
  const [path = '', name = ''] = id.split(' ');
  const names = list[path];
  return names === '*' || names?.split(' ').includes(name) === true;
}

/** The declarations that block, themselves or through a function or a private method, each with its cause. */
function findBlocking(all: readonly Declaration[]): ReadonlyMap<string, string> {
  const declarations = all.filter(({ id }) => !isListed(NEVER_BLOCKED, id));
  const uses = declarations.flatMap(({ id, code, findId }) =>
    [
      ...new Set(
        code.replace(/'[^'\n]*'|`[^`$\n]*(?=\$|`)/g, '').match(/#\w+|(?<![^.]\.|\w)[a-z]\w*\b(?!\??:)/g),
      ),
    ].map(name => ({ id, used: findId(name) })),
  );
  const users = Map.groupBy(uses, ({ used }) => used);
  const causes = new Map<string, string>();
  for (const { id, code } of declarations) {
    const [call] = BLOCKING.exec(code) ?? [];
    if (call !== undefined) causes.set(id, call);
  }
  // A map also iterates over the entries that are added meanwhile.
  for (const blocking of causes.keys())
    for (const { id } of users.get(blocking) ?? []) if (!causes.has(id)) causes.set(id, blocking);
  return causes;
}

const declarations = globSync('{host,web,programs,system,client,tools}/**/*.ts', { cwd: SOURCE })
  .filter(path => !path.endsWith('.test.ts'))
  .flatMap(path => listDeclarations(path, readFileSync(join(SOURCE, path), 'utf8')));

test('the daemons make no blocking call after their start', () => {
  const violations = [...findBlocking(declarations)]
    .filter(([id]) => DAEMON_CODE.test(id) && !isListed(AT_START, id))
    .map(([id, cause]) => `${id}: ${cause}`);
  assert.deepEqual(
    violations,
    [],
    `use a BlockingQueue, or see test/tidy/blocking-calls.ts:\n${violations.sort().join('\n')}`,
  );
});

test('the rule finds a blocking call behind a function of another file', () => {
  const sample = [
    ...listDeclarations(
      'a.ts',
      "export const save = () => mkdirSync(path);\nconst load = () => readFileSync('/proc/loadavg');",
    ),
    ...listDeclarations(
      'b.ts',
      "import { save } from './a.ts';\nclass B {\n  store() {\n    save();\n  }\n}",
    ),
  ];
  assert.deepEqual([...findBlocking(sample).keys()], ['a.ts save', 'b.ts store']);
});
