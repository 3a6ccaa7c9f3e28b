/** Status, configuration and reasons. */

import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import { createPatchset } from '../../core/cib/patchset/create.ts';
import { formatConfigurationVersion } from '../../core/cib/version.ts';
import type { Question } from '../../core/scheduler/explain/explain.ts';
import { element, type XmlElement } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { withRevisions } from '../../planning/base/secret-revisions.ts';
import { hideSecrets } from '../../planning/base/secrets.ts';
import { formatText, getConfiguration } from '../../planning/change.ts';
import { type Caller, hideFrom, mayUseSecrets, readPlanningCib, readState } from '../access.ts';
import { reportMissing } from '../errors.ts';
import { createEventHandler } from '../events.ts';
import { defineRoute, type Route } from './route.ts';
import { ANSWERS, NAME, NAMES, OVERVIEW } from './schemas.ts';

const ROUTES = [
  defineRoute({
    method: 'get',
    path: '/status',
    summary: 'Nodes, resources and problems; the ETag is the version of the CIB',
    reply: OVERVIEW,
    handle: caller => {
      const { overview } = readState(caller);
      caller.cluster.emit('read');
      // A sweep adds and ends these without a new version.
      if (overview.problems.some(({ kind }) => kind === 'no-failover' || kind === 'last-resort'))
        return overview;
      const unchanged = checkVersion(caller, overview.version);
      // A lease ends without a new version.
      return overview.problems.some(({ kind }) => kind.startsWith('ticket-'))
        ? overview
        : (unchanged ?? overview);
    },
  }),
  defineRoute({
    method: 'get',
    path: '/configuration',
    summary:
      'The whole configuration, with asterisks for passwords; with the header "Hidden-Values: true" it is no complete backup. The ETag is its version',
    parameters: z.strictObject({ as: z.enum(['crm', 'xml']).default('crm') }),
    reply: 'text/plain',
    handle: (caller, { as }) => {
      const whole = readState(caller).cib;
      const cib = hideSecrets(whole);
      caller.context.header('Hidden-Values', String(getConfiguration(cib) !== getConfiguration(whole)));
      const text = as === 'xml' ? formatXml(getConfiguration(cib), { pretty: true }) : formatText(cib);
      return checkVersion(caller, formatConfigurationVersion(cib)) ?? caller.context.text(text);
    },
  }),
  defineRoute({
    method: 'get',
    path: '/resources/:id/why',
    summary: 'Why a resource runs where it does; with a node, why it runs there or does not',
    parameters: z.strictObject({ id: NAME, node: NAME.optional() }),
    reply: ANSWERS,
    handle: (caller, { id, node }) => explain(caller, { about: 'resource', resource: id, node }),
  }),
  defineRoute({
    method: 'get',
    path: '/actions/:key/why',
    summary: 'Why an action, such as web_start_0, is due',
    parameters: z.strictObject({ key: NAME, node: NAME.optional() }),
    reply: ANSWERS,
    handle: (caller, { key, node }) => explain(caller, { about: 'action', key, node }),
  }),
  defineRoute({
    method: 'get',
    path: '/sweep',
    summary: 'The resources that stay down after the loss of each node, or of each pair of nodes',
    parameters: z.strictObject({ failures: z.enum(['1', '2']).default('1') }),
    reply: z.array(
      z.strictObject({
        nodes: NAMES,
        inactive: NAMES,
        exposed: NAMES.optional().describe(
          'The services and primaries that work now, would stay down, and are not pinned',
        ),
        primaries: NAMES.optional().describe('The clones whose primary is one of them'),
        unready: z
          .array(z.strictObject({ name: z.string(), reason: z.string() }))
          .optional()
          .describe('Those of them for which the checks of the other nodes have found an obstacle'),
        causes: NAMES.optional().describe(
          'Why the first of the others would stay down, else the first of all',
        ),
        obstacles: NAMES.optional().describe('Missing quorum and impossible fencing'),
        accepted: z
          .array(z.strictObject({ name: z.string(), reason: z.string() }))
          .optional()
          .describe('Services that would stay down, with their accept-no-failover'),
        isTemporary: z
          .literal(true)
          .optional()
          .describe(
            'No service is exposed once the instances that are just starting have had their first monitors',
          ),
        retried: NAMES.optional().describe(
          'Services that depend on an attempt on a node where they have failed',
        ),
      }),
    ),
    handle: (caller, { failures }) =>
      caller.queryPlanner(readPlanningCib(caller), 'sweep', failures === '1' ? 'node' : 'pair'),
  }),
];

/** Sets the ETag. Returns a reply if the client has this version. */
function checkVersion({ context }: Caller, version: string): Response | undefined {
  context.header('ETag', `"${version}"`);
  return parseTag(context.req.header('If-None-Match')) === version ? context.body(null, 304) : undefined;
}

/** Compression makes an ETag weak. */
export const parseTag = (header: string | undefined): string | undefined => header?.replace(/^W\/|"/g, '');

async function explain(caller: Caller, subject: Question) {
  const answers = await caller.queryPlanner(readPlanningCib(caller), 'why', { subject });
  return answers.length > 0 ? answers : reportMissing(`such ${subject.about} or node`);
}

/** They share their unchanged parts. */
const MAX_SENT_CIBS = 32;

export function createStatusRoutes(): readonly Route[] {
  const sentCibs = new Map<string, XmlElement>();
  const cibRoute = defineRoute({
    method: 'get',
    path: '/cib',
    summary:
      'The CIB, with asterisks for passwords; with "since", a patchset if the server still has that copy',
    parameters: z.strictObject({
      since: z.string().optional().describe('The header Cib-Copy of the last reply'),
      revisions: z
        .enum(['', 'true'])
        .optional()
        .describe(
          'Adds a word for each password that changes with it, for a user who may configure resources',
        ),
    }),
    reply: 'application/xml',
    handle: (caller, { since = '', revisions }) => {
      const whole = readState(caller).cib;
      const hidden = hideFrom(caller, whole);
      // Any other user who may set a password could compare guesses with the old one.
      const hasRevisions = revisions !== undefined && mayUseSecrets(caller);
      const cib = hasRevisions
        ? withRevisions(hidden, caller.reviseSecrets(getConfiguration(whole)))
        : hidden;

      const [id, previous] = [randomUUID(), sentCibs.get(since)];
      sentCibs.set(id, cib).delete(since);
      for (const oldest of [...sentCibs.keys()].slice(0, -MAX_SENT_CIBS)) sentCibs.delete(oldest);
      const document = previous === undefined ? cib : (createPatchset(previous, cib) ?? element('diff'));
      return caller.context.body(formatXml(document), 200, {
        'Content-Type': 'application/xml',
        'Cib-Copy': id,
      });
    },
  });
  const eventRoute = defineRoute({
    method: 'get',
    path: '/events',
    summary:
      'Server-sent events: "overview", then "change", "history", "heartbeat", "disconnected" and "denied"',
    reply: 'text/event-stream',
    handle: createEventHandler(),
  });
  return [...ROUTES, eventRoute, cibRoute];
}
