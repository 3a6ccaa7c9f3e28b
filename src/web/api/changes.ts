/** Plans and changes. All of them are the same operation in different forms. */

import { z } from 'zod';
import { formatConfigurationVersion } from '../../core/cib/version.ts';
import { NODE_VERBS, RESOURCE_VERBS, TICKET_VERBS } from '../../planning/base/steps.ts';
import type { Change } from '../../planning/change.ts';
import { type Caller, requireCib } from '../access.ts';
import { admitChange, type CommitOptions, commitChange } from '../commit.ts';
import { ApiError } from '../errors.ts';
import { APPLY_ROUTES } from './apply.ts';
import { defineRoute } from './route.ts';
import { CHANGE, COMMIT, COMMIT_OPTIONS, LIFETIME, NAME, PLAN, ROLE } from './schemas.ts';
import { SERVICE_ROUTES } from './services.ts';
import { parseTag } from './status.ts';

const ASSUMED = z.array(NAME).max(100).default([]);
const ASSUMPTIONS = z.strictObject({
  lostNodes: ASSUMED,
  standbyNodes: ASSUMED,
  revokedTickets: ASSUMED,
  failedResources: ASSUMED,
});

export const CHANGE_ROUTES = [
  ...APPLY_ROUTES,
  ...SERVICE_ROUTES,
  defineRoute({
    method: 'post',
    path: '/plan',
    summary:
      'The plan for a change or for assumed failures. Changes nothing, and needs only the permission to read',
    access: 'idle',
    body: CHANGE.extend({ assumptions: ASSUMPTIONS.optional() }),
    reply: PLAN,
    handle: async (caller, _, change) => (await admitChange(caller, change)).plan,
  }),
  defineRoute({
    method: 'post',
    path: '/changes',
    summary: 'Commit texts and steps as one change. A whole text needs a token or If-Match',
    parameters: COMMIT_OPTIONS,
    body: CHANGE,
    reply: COMMIT,
    handle: (caller, options, change) =>
      (change.text === undefined ? commitChange : commitText)(caller, change, options),
  }),
  defineRoute({
    method: 'put',
    path: '/configuration',
    summary: 'Replace the whole configuration by crm syntax or XML. Needs a token, or its ETag in If-Match',
    parameters: COMMIT_OPTIONS,
    body: z.string(),
    reply: COMMIT,
    handle: (caller, options, text) => commitText(caller, { text }, options),
  }),
  defineRoute({
    method: 'patch',
    path: '/configuration',
    summary: 'Add or replace the given objects. Needs a token, or the ETag of the configuration in If-Match',
    parameters: COMMIT_OPTIONS,
    body: z.string(),
    reply: COMMIT,
    handle: (caller, options, update) => commitText(caller, { update }, options),
  }),
  defineRoute({
    method: 'post',
    path: '/resources/:id/:verb',
    summary: 'A command on a resource',
    parameters: COMMIT_OPTIONS.extend({
      id: NAME,
      verb: z.enum(RESOURCE_VERBS),
      node: NAME.optional(),
      role: ROLE,
      lifetimeMs: z.coerce.number().pipe(LIFETIME).optional(),
    }),
    reply: COMMIT,
    handle: (caller, { id, verb, node, role, lifetimeMs, ...options }) =>
      commitChange(caller, { steps: [{ verb, subject: id, node, role, lifetimeMs }] }, options),
  }),
  defineRoute({
    method: 'post',
    path: '/nodes/:name/:verb',
    summary: 'A command on a node',
    parameters: COMMIT_OPTIONS.extend({ name: NAME, verb: z.enum(NODE_VERBS) }),
    reply: COMMIT,
    handle: (caller, { name, verb, ...options }) =>
      commitChange(caller, { steps: [{ verb, subject: name }] }, options),
  }),
  defineRoute({
    method: 'post',
    path: '/tickets/:id/:verb',
    summary:
      'A command on a ticket. If booth manages it, booth grants and revokes it; otherwise nothing checks whether another site has it',
    parameters: COMMIT_OPTIONS.extend({ id: NAME, verb: z.enum(TICKET_VERBS) }),
    reply: COMMIT,
    handle: (caller, { id, verb, ...options }) =>
      commitChange(caller, { steps: [{ verb, subject: id }] }, options),
  }),
];

const readBasis = ({ context }: Caller): string | undefined => parseTag(context.req.header('If-Match'));

export function refuseOtherVersion(caller: Caller): void {
  const version = formatConfigurationVersion(requireCib(caller));
  if ((readBasis(caller) ?? version) !== version)
    throw new ApiError(412, 'changed', `The configuration was changed meanwhile: its version is ${version}`);
}

/** A text names the version that it is based on, so that it does not overwrite the change of another user. */
export function commitText(caller: Caller, change: Change, options: CommitOptions) {
  refuseOtherVersion(caller);
  if (readBasis(caller) === undefined && options.token === undefined && options.plan === undefined)
    throw new ApiError(
      428,
      'no-version',
      'Send the token of the plan, or the ETag of the configuration in If-Match',
    );
  return commitChange(caller, change, options);
}
