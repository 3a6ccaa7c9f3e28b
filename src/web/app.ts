/** The HTTP interface: the page, the API, and the addresses for load balancers and monitoring. */

import { serveStatic } from '@hono/node-server/serve-static';
import { type Context, Hono, type MiddlewareHandler } from 'hono';
import { bodyLimit } from 'hono/body-limit';
import { compress } from 'hono/compress';
import { secureHeaders } from 'hono/secure-headers';
import { acceptKey, refuseForeignHosts, refuseForeignPages } from './access.ts';
import { AGENT_ROUTES, createCatalogueRoute } from './api/agents.ts';
import { ALERT_ROUTES } from './api/alerts.ts';
import { CHANGE_ROUTES } from './api/changes.ts';
import { FENCING_ROUTES } from './api/fencing.ts';
import { HISTORY_ROUTES } from './api/history.ts';
import { LOG_ROUTES } from './api/logs.ts';
import { NODE_TASK_ROUTES } from './api/node-tasks.ts';
import { createDescriptionRoute } from './api/openapi.ts';
import { createProcedureRoutes } from './api/procedures.ts';
import { addRoutes, MAX_BODY_BYTES } from './api/route.ts';
import { createStatusRoutes } from './api/status.ts';
import { createUserRoutes } from './api/users.ts';
import { ApiError, LoggedError } from './errors.ts';
import { FailoverWatch } from './failovers.ts';
import { addHealthAddresses } from './health.ts';
import { Metrics } from './metrics.ts';
import { printError } from './output.ts';
import type { Services } from './services.ts';

/** The addresses without a login. */
export function createMonitoringApp(services: Services): Hono {
  const app = new Hono();
  const metrics = new Metrics(services);
  new FailoverWatch(services.cluster, services.queryPlanner).start();
  addHealthAddresses(app, services.cluster);
  app.get('/metrics', context => metrics.respond(context.req.query('names')));
  return app;
}

export function createApp(services: Services, monitoring: Hono, pageFolder: string): Hono {
  const app = new Hono();
  app.route('/', monitoring);
  // Does not apply to server-sent events.
  app.use(compress());
  // One file with its script and its own policy, which forbids all connections.
  app.get('/playground.html', secureHeaders(), serveStatic({ root: pageFolder }));
  app.use(
    createPolicy(),
    refuseForeignHosts(services),
    refuseForeignPages(services),
    bodyLimit({ maxSize: MAX_BODY_BYTES, onError: refuseBody }),
  );
  app.get('/', acceptKey(services));
  const routes = [
    ...createStatusRoutes(),
    ...createProcedureRoutes(),
    ...NODE_TASK_ROUTES,
    ...CHANGE_ROUTES,
    ...HISTORY_ROUTES,
    ...LOG_ROUTES,
    ...AGENT_ROUTES,
    ...ALERT_ROUTES,
    createCatalogueRoute(services),
    ...FENCING_ROUTES,
    ...createUserRoutes(),
  ];
  addRoutes(app, services, [...routes, createDescriptionRoute(routes)]);
  app.get('*', revalidate, serveStatic({ root: pageFolder }));
  app.notFound(context =>
    reportError(new ApiError(404, 'not-found', `${context.req.path} does not exist`), context),
  );
  app.onError(reportError);
  return app;
}

/** The page connects to the servers of other nodes, which can start later than the page, at the same port. */
const createPolicy = () =>
  secureHeaders({
    referrerPolicy: 'same-origin',
    // It would apply to all ports of the host.
    strictTransportSecurity: false,
    contentSecurityPolicy: {
      defaultSrc: ["'none'"],
      scriptSrc: ["'self'"],
      workerSrc: ["'self'"],
      styleSrc: ["'self'", "'unsafe-inline'"],
      fontSrc: ["'self'"],
      imgSrc: ["'self'", 'data:'],
      connectSrc: ["'self'", ({ req }) => `*:${new URL(req.url).port || 443}/health/member`],
      formAction: ["'none'"],
      baseUri: ["'none'"],
      frameAncestors: ["'none'"],
    },
  });

/** After an upgrade, an old script would request parts that no longer exist. */
const revalidate: MiddlewareHandler = (context, next) => {
  context.header('Cache-Control', 'no-cache');
  return next();
};

function refuseBody(): never {
  throw new ApiError(413, 'too-large', `The body has more than ${MAX_BODY_BYTES} bytes`);
}

function reportError(error: Error, context: Context): Response {
  if (error instanceof ApiError) {
    const { code, message, problems } = error;
    const log = error instanceof LoggedError ? error.log : undefined;
    return context.json({ code, message, problems, log }, error.status);
  }
  printError(`${context.req.method} ${context.req.path}: ${error.stack}`);
  return context.json({ code: 'internal', message: 'The server failed: see its log', problems: [] }, 500);
}
