/** Sends random requests, which are derived from the published description. `WEB_REQUESTS` sets their number. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { z } from 'zod';
import {
  KEY,
  type SimulatedServer,
  startCluster,
  startServer,
} from '../../../test/support/clusters/simulated-server.ts';
import { Random } from '../../core/base/random.ts';

type Schema = z.core.JSONSchema.JSONSchema;

interface Content {
  readonly content: Readonly<Record<string, { readonly schema: Schema }>>;
}

interface Operation {
  readonly parameters: readonly {
    readonly name: string;
    readonly in: string;
    readonly required: boolean;
    readonly schema: Schema;
  }[];
  readonly requestBody?: Content;
  readonly responses: Readonly<Record<number, Content>>;
}

const REQUESTS = Number(process.env.WEB_REQUESTS ?? 600);
const REQUESTS_PER_CLUSTER = 200;
const OBJECTS = `alert mail /bin/mail
primitive copy Dummy
clone copies copy meta clone-max=1
node far:remote utilization memory=4096`;
const NAMES = [
  'res-Mail',
  'grp-Www',
  'ms-Drbd-R0',
  'res-Ping',
  'fence-pdu',
  'mail',
  'copies',
  'trug',
  'hamper',
  'ocf:test:Echo',
  'right',
];
const TEXTS = [
  'primitive a Dummy',
  'group g res-Mail g',
  'clone c res-Mail',
  '<cib><configuration><resources><x/></resources></configuration></cib>',
];
const ODD = [
  'constructor',
  '__proto__',
  '<',
  '"\'',
  'a\u0000b',
  'ü/%',
  'x'.repeat(300),
  -1,
  1e99,
  null,
  [[]],
  { a: 1 },
];

function draw(random: Random, schema: Schema): unknown {
  if (random.chance(0.08)) return random.pick<unknown>(ODD);
  if (schema.enum !== undefined) return random.pick(schema.enum);
  if (schema.anyOf !== undefined) return '192.0.2.0/24';
  if (schema.format === 'date-time') return `20${random.within(20, 40)}-01-01T00:00:00Z`;
  if (schema.type === 'integer') return random.below(9);
  if (schema.type === 'array')
    return Array.from({ length: random.below(3) }, () => draw(random, schema.items as Schema));
  if (schema.type !== 'object')
    return random.pick((schema.maxLength ?? schema.pattern) === undefined ? TEXTS : NAMES);
  const properties = Object.entries(schema.properties ?? {}).filter(
    ([name]) => schema.required?.includes(name) || random.chance(0.4),
  );
  return Object.fromEntries(properties.map(([name, property]) => [name, draw(random, property as Schema)]));
}

async function sendRequest(
  { call, simulation }: SimulatedServer,
  random: Random,
  template: string,
  { parameters, requestBody }: Operation,
) {
  let line = `${template}?`;
  for (const { name, schema, in: place } of parameters.filter(
    ({ required }) => required || random.chance(0.3),
  )) {
    const value = encodeURIComponent(String(draw(random, schema)));
    line = place === 'path' ? line.replace(`{${name}}`, value) : `${line}${name}=${value}&`;
  }
  const [body] = Object.values(requestBody?.content ?? {}).map(({ schema }) => draw(random, schema));
  // A replacement would leave no resources for the other requests.
  const version = template.startsWith('PATCH') && (await call('GET configuration')).headers.get('ETag');
  const reply = await call(line, {
    body,
    headers: { Authorization: `Bearer ${KEY}`, ...(version && { 'If-Match': version }) },
  });
  simulation.run(300);
  return { ...reply, request: `${line} ${JSON.stringify(body)}` };
}

test('each reply to a random request has a described status, type and schema', async context => {
  const random = new Random(1);
  const start = () => startServer(context, startCluster(OBJECTS));
  let server = await start();
  const { paths, components } = (await server.call('GET openapi.json')).body;
  const operations = Object.entries<Record<string, Operation>>(paths)
    .filter(([path]) => !path.endsWith('/events'))
    .flatMap(([path, methods]) =>
      Object.entries(methods).map(
        ([method, operation]) =>
          [`${method.toUpperCase()} ${path.slice('/api/v1/'.length)}`, operation] as const,
      ),
    );
  const succeeded = new Set<string>();
  for (let count = 1; count <= REQUESTS; count += 1) {
    if (count % REQUESTS_PER_CLUSTER === 0) server = await start();
    // With an even choice, each new route would change which operations succeed by chance.
    const open = operations.filter(([name]) => !succeeded.has(name));
    const [template, operation] = random.pick(random.chance(0.5) ? open : operations);
    const { status, headers, body, request } = await sendRequest(server, random, template, operation);
    assert.ok(status in operation.responses, `${status}: ${request}`);
    const { content }: Content = components.responses[status] ?? operation.responses[status];
    const { schema } = content[headers.get('Content-Type')?.split(';')[0] ?? ''] ?? assert.fail(request);
    assert.equal(z.fromJSONSchema(schema).safeParse(body).error?.message, undefined, request);
    if (status === 200) succeeded.add(template);
  }
  context.diagnostic(`${succeeded.size} of ${operations.length} operations succeeded at least once`);
  // No drawn id is that of a procedure, of a change or of a job.
  const reachable = operations.filter(([template]) => !/ (?:procedures|changes)\/|\/run$/.test(template));
  assert.ok(succeeded.size > 0.75 * reachable.length);
});

test('each operation has an id of its own', async context => {
  const { body } = await (await startServer(context)).call('GET openapi.json');
  const ids = Object.values(body.paths).flatMap(path =>
    Object.values(path).map(({ operationId }) => operationId),
  );
  assert.ok(ids.includes('getResourcesByIdWhy'));
  assert.equal(new Set(ids.filter(id => /^[a-z]+[A-Z]\w+$/.test(id))).size, ids.length);
});
