/** Description of the API for generators of clients. */
import { z } from 'zod';
import { PACEMAKER_VERSION } from '../../core/model/version.ts';
import { ERRORS } from '../errors.ts';
import { API_PATH, defineRoute, type Route } from './route.ts';
import { PROBLEM } from './schemas.ts';

const ERROR = z.strictObject({
  code: z.string(),
  message: z.string(),
  problems: z.array(PROBLEM),
  log: z
    .strictObject({ resource: z.string(), node: z.string() })
    .optional()
    .describe('the log that can have the cause'),
});

export const createDescriptionRoute = (routes: readonly Route[]): Route =>
  defineRoute({
    method: 'get',
    path: '/openapi.json',
    summary: 'This description',
    reply: z.unknown(),
    handle: () => describeApi(routes),
  });

function describeApi(routes: readonly Route[]): object {
  const byPath = Map.groupBy(routes, ({ path }) => `${API_PATH}${path.replace(/:(\w+)/g, '{$1}')}`);
  const describePath = (methods: readonly Route[]) =>
    Object.fromEntries(methods.map(route => [route.method, describeRoute(route)]));
  const errors = Object.entries(ERRORS).map(([status, description]) => [
    status,
    { description, ...describeContent(ERROR, 'output') },
  ]);
  return {
    openapi: '3.1.0',
    info: { title: 'pacemaker-web', version: PACEMAKER_VERSION },
    components: {
      securitySchemes: { token: { type: 'http', scheme: 'bearer' } },
      responses: Object.fromEntries(errors),
    },
    security: [{ token: [] }],
    paths: Object.fromEntries([...byPath].map(([path, methods]) => [path, describePath(methods)])),
  };
}

/** `getResourcesByIdWhy` for `GET /resources/:id/why`. */
const nameOperation = ({ method, path }: Pick<Route, 'method' | 'path'>): string =>
  method + path.replaceAll(':', 'by-').replace(/\W+(\w?)/g, (_, letter: string) => letter.toUpperCase());

const describeRoute = ({ method, summary, path, access, parameters, body, reply }: Route): object => ({
  operationId: nameOperation({ method, path }),
  summary,
  ...(access === 'anybody' && { security: [] }),
  parameters: Object.entries(parameters?.shape ?? {}).map(([name, schema]) => ({
    name,
    in: path.split('/').includes(`:${name}`) ? 'path' : 'query',
    required: !schema.safeParse(undefined).success,
    schema: z.toJSONSchema(schema),
  })),
  ...(body && {
    requestBody: {
      required: true,
      ...describeContent(body.type === 'string' ? 'text/plain' : body, 'input'),
    },
  }),
  responses: {
    200: { description: 'success', ...describeContent(reply, 'output') },
    ...Object.fromEntries(
      Object.keys(ERRORS).map(status => [status, { $ref: `#/components/responses/${status}` }]),
    ),
  },
});

const describeContent = (content: z.ZodType | string, io: 'input' | 'output'): object => ({
  content:
    typeof content === 'string'
      ? { [content]: { schema: { type: 'string' } } }
      : { 'application/json': { schema: z.toJSONSchema(content, { io }) } },
});
