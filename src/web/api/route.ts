/** A route declares its schemas once: they check each request, and they are its description in OpenAPI. */
import type { Context, Hono } from 'hono';
import type { z } from 'zod';
import { decodeBytes, formatInputProblem } from '../../core/base/encoding.ts';
import { unpackInBackground } from '../../system/input-file.ts';
import { authenticate, type Caller } from '../access.ts';
import { ApiError } from '../errors.ts';
import type { Services } from '../services.ts';
import { isIdle } from '../sessions.ts';

export const API_PATH = '/api/v1';

type DeepReadonly<Value> = Value extends object
  ? { readonly [Key in keyof Value]: DeepReadonly<Value[Key]> }
  : Value;
type Outcome<Reply> = Reply extends z.ZodType ? DeepReadonly<z.infer<Reply>> | Response : Response;

export interface Route<
  Parameters extends z.ZodObject = z.ZodObject,
  Body extends z.ZodType = z.ZodType,
  Reply extends z.ZodType | string = z.ZodType | string,
> {
  readonly method: 'get' | 'post' | 'put' | 'patch' | 'delete';
  /** The path, with parameters as `:name`. */
  readonly path: string;
  readonly summary: string;
  /** `anybody`: no login. `idle`: also a session that can only read. `active`: no such session. Default: `idle` for GET, otherwise `active`. */
  readonly access?: 'anybody' | 'idle' | 'active';
  /** The parameters of the path and of the query. */
  readonly parameters?: Parameters;
  /** A string is plain text, anything else JSON. */
  readonly body?: Body;
  /** The schema of JSON, or another media type. */
  readonly reply: Reply;
  handle(
    caller: Caller,
    parameters: z.infer<Parameters>,
    body: z.infer<Body>,
  ): Outcome<Reply> | Promise<Outcome<Reply>>;
}

export const defineRoute = <
  Parameters extends z.ZodObject,
  Body extends z.ZodType,
  Reply extends z.ZodType | string,
>(
  route: Route<Parameters, Body, Reply>,
): Route => route;

export function addRoutes(app: Hono, services: Services, routes: readonly Route[]): void {
  for (const route of routes) {
    app.on(route.method, `${API_PATH}${route.path}`, async context => {
      const { req: request } = context;
      const caller = await admit(context, services, route);
      const parameters =
        route.parameters === undefined
          ? {}
          : check(route.parameters, { ...request.query(), ...request.param() });
      const body = route.body && check(route.body, await readBody(context, route.body));
      context.header('Cache-Control', 'no-store');
      const reply = await route.handle(caller, parameters, body);
      return reply instanceof Response ? reply : context.json(reply as object);
    });
  }
}

async function admit(context: Context, services: Services, { access, method }: Route): Promise<Caller> {
  if (access === 'anybody') return { ...services, context, user: { user: 'nobody', groups: [] } };
  const caller = await authenticate(context, services);
  const admitsIdle = access === undefined ? method === 'get' : access === 'idle';
  if (admitsIdle || caller.session === undefined || !isIdle(caller.session)) return caller;
  const subject = method === 'get' ? 'this request' : 'a change';
  throw new ApiError(401, 'idle', `After 30 minutes without input, ${subject} needs a new login`);
}

/** The limit of a request's body, and of a compressed configuration after its decompression. */
export const MAX_BODY_BYTES = 16 * 1024 * 1024;

async function readBody({ req: request }: Context, schema: z.ZodType): Promise<unknown> {
  const bytes = new Uint8Array(await request.arrayBuffer());
  const input =
    schema.type === 'string' ? await unpackInBackground(bytes, MAX_BODY_BYTES) : decodeBytes(bytes);
  if (!input.ok) throw new ApiError(400, 'malformed', formatInputProblem('body', input));
  if (schema.type === 'string') return input.text;
  try {
    return JSON.parse(input.text);
  } catch {
    return undefined;
  }
}

function check<Schema extends z.ZodType>(schema: Schema, value: unknown): z.infer<Schema> {
  const result = schema.safeParse(value);
  if (result.success) return result.data;
  const problems = result.error.issues.map(({ path, message }) => ({ object: path.join('.'), message }));
  throw new ApiError(400, 'malformed', `The request does not match ${API_PATH}/openapi.json`, problems);
}
