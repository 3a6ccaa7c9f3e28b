/** The refusals of the API. */
import type { UnitPlace } from '../core/cib/reload-failures.ts';
import type { ClientReply, Refusal } from '../core/messages/client.ts';
import type { XmlElement } from '../core/xml/element.ts';
import type { ChangeProblem } from '../planning/change.ts';

export const ERRORS = {
  400: 'the request does not match its schema',
  401: 'neither a session, a token nor the key',
  403: 'the ACLs forbid it, or the request comes from a foreign page',
  404: 'the object does not exist',
  409: 'the plan differs from that of the token, or the cluster refused the request',
  412: 'the configuration has changed since the version in If-Match',
  413: 'the body is too large',
  422: 'the change has errors',
  428: 'neither If-Match nor the token of a plan',
  429: 'too many requests of this kind',
  503: 'pacemakerd does not answer, or the cluster has no DC or quorum',
} as const;

/** Ends a request with `{code, message, problems}`. */
export class ApiError extends Error {
  readonly status: keyof typeof ERRORS;
  readonly code: string;
  readonly problems: readonly ChangeProblem[];

  constructor(
    status: keyof typeof ERRORS,
    code: string,
    message: string,
    problems: readonly ChangeProblem[] = [],
  ) {
    super(message);
    this.status = status;
    this.code = code;
    this.problems = problems;
  }
}

/** A failure whose cause can be in the log of a resource. The reply names that log, so that a client can offer it. */
export class LoggedError extends ApiError {
  readonly log: UnitPlace;

  constructor(message: string, log: UnitPlace) {
    super(409, 'failed', message);
    this.log = log;
  }
}

export function reportMissing(subject: string): never {
  throw new ApiError(404, 'not-found', `There is no ${subject}`);
}

const STATUSES: Readonly<Partial<Record<Refusal, ApiError['status']>>> = {
  denied: 403,
  'no-such-object': 404,
  invalid: 422,
  schema: 422,
  'no-dc': 503,
  'no-quorum': 503,
  timeout: 503,
  'not-connected': 503,
};

/** Throws the refusal of a daemon. */
export function expectSuccess(reply: ClientReply): XmlElement | undefined {
  if (reply.ok) return reply.output;
  const problems = (reply.problems ?? []).map(({ element: object, message }) => ({ object, message }));
  const message = reply.refusal === 'old-data' ? 'The configuration was changed meanwhile' : reply.message;
  throw new ApiError(STATUSES[reply.refusal] ?? 409, reply.refusal, message, problems);
}
