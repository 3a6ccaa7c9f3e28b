/**
 * Elects one of the peers as DC by Pacemaker's rules: the oldest feature set wins, then the longest uptime, then the
 * first name. A node that declines loses against each other one. Invariants:
 *
 * 1. Candidates are compared by the values in their votes, never by later ones. So all nodes get the same result, and
 *    of two candidates exactly one concedes.
 * 2. A candidate wins when all peers have conceded, or when the election times out.
 * 3. When the peers change, a candidate starts a new round.
 */
import { assert, unreachable } from '../base/assert.ts';
import { addDuration, type Duration, type Instant } from '../base/time.ts';
import type { NodeName } from '../model/names.ts';

export type State =
  | { readonly kind: 'none'; readonly round: number }
  | {
      readonly kind: 'voting';
      readonly round: number;
      readonly credentials: Credentials;
      readonly supporters: ReadonlySet<NodeName>;
      readonly until: Instant;
    }
  /** Conceded to a better candidate, which has to become DC by `until`. */
  | {
      readonly kind: 'lost';
      readonly round: number;
      readonly credentials: Credentials;
      readonly until: Instant;
    };

/** The criteria for a candidate. */
interface Credentials {
  readonly featureSet: string;
  readonly uptime: Duration;
  readonly declines?: boolean;
}

export type Event =
  | { readonly kind: 'begin' }
  | {
      readonly kind: 'vote';
      readonly from: NodeName;
      readonly round: number;
      readonly credentials: Credentials;
    }
  | {
      readonly kind: 'no-vote';
      readonly from: NodeName;
      readonly owner: NodeName;
      readonly round: number;
    }
  | { readonly kind: 'peers' }
  /** There is a DC: the election is over. */
  | { readonly kind: 'settled' }
  | { readonly kind: 'tick' };

export type Effect =
  | { readonly kind: 'vote'; readonly round: number; readonly credentials: Credentials }
  | { readonly kind: 'no-vote'; readonly to: NodeName; readonly round: number }
  | { readonly kind: 'won' };

export interface Env {
  readonly now: Instant;
  readonly self: NodeName;
  readonly credentials: Credentials;
  readonly peers: ReadonlySet<NodeName>;
  readonly timeout: Duration;
}

type Result = readonly [State, readonly Effect[]];

export const initial: State = { kind: 'none', round: 0 };

export function step(state: State, event: Event, env: Env): Result {
  switch (event.kind) {
    case 'begin':
      return startVoting(state, env);
    case 'vote':
      return handleVote(state, event, env);
    case 'no-vote':
      return handleNoVote(state, event, env);
    case 'peers':
      return state.kind === 'none' ? [state, []] : startVoting({ kind: 'none', round: state.round }, env);
    case 'settled':
      return [{ kind: 'none', round: state.round }, []];
    case 'tick':
      return handleTimeout(state, env);
    default:
      return unreachable(event);
  }
}

export const deadline = (state: State): Instant | undefined =>
  state.kind === 'none' ? undefined : state.until;

/** Makes this node a candidate, in a new round. */
function startVoting(state: State, env: Env): Result {
  const round = state.round + 1;
  const credentials = state.kind === 'none' ? env.credentials : state.credentials;
  const voting: State = {
    kind: 'voting',
    round,
    credentials,
    supporters: new Set([env.self]),
    until: addDuration(env.now, env.timeout),
  };
  const [next, effects] = winIfUnopposed(voting, env);
  return [next, [{ kind: 'vote', round, credentials }, ...effects]];
}

function winIfUnopposed(state: State, env: Env): Result {
  if (state.kind !== 'voting' || ![...env.peers].every(peer => state.supporters.has(peer)))
    return [state, []];
  return [{ kind: 'none', round: state.round }, [{ kind: 'won' }]];
}

function handleVote(state: State, vote: Extract<Event, { readonly kind: 'vote' }>, env: Env): Result {
  if (vote.from === env.self || !env.peers.has(vote.from)) return [state, []];
  const credentials = state.kind === 'none' ? env.credentials : state.credentials;
  const ownCandidate = { name: env.self, ...credentials };
  const sender = { name: vote.from, ...vote.credentials };
  assert(
    isBetter(ownCandidate, sender) !== isBetter(sender, ownCandidate),
    'of two candidates exactly one concedes',
  );
  // If this node has already conceded, the better candidate answers this vote.
  if (isBetter(ownCandidate, sender)) return state.kind === 'none' ? startVoting(state, env) : [state, []];
  const until = addDuration(env.now, env.timeout);
  return [
    { kind: 'lost', round: state.round, credentials, until },
    [{ kind: 'no-vote', to: vote.from, round: vote.round }],
  ];
}

function handleNoVote(state: State, answer: Extract<Event, { readonly kind: 'no-vote' }>, env: Env): Result {
  if (state.kind !== 'voting' || answer.owner !== env.self || answer.round !== state.round)
    return [state, []];
  return winIfUnopposed({ ...state, supporters: new Set(state.supporters).add(answer.from) }, env);
}

/** A candidate without a better one has won. A node that conceded to a candidate without a result votes again. */
function handleTimeout(state: State, env: Env): Result {
  if (state.kind === 'none' || state.until > env.now) return [state, []];
  if (state.kind === 'voting') return [{ kind: 'none', round: state.round }, [{ kind: 'won' }]];
  return startVoting({ kind: 'none', round: state.round }, env);
}

type Candidate = Credentials & { readonly name: NodeName };

/** Uptimes are compared in units of this many milliseconds: nodes that booted together count as equal. */
const UPTIME_RESOLUTION = 1000;

function isBetter(candidate: Candidate, other: Candidate): boolean {
  const declines = candidate.declines === true;
  if (declines !== (other.declines === true)) return !declines;

  // The feature set decides which nodes can join a DC. A node that declines does not become one, and its vote may have any.
  const features = declines ? 0 : compareFeatureSets(candidate.featureSet, other.featureSet);
  if (features !== 0) return features < 0;

  const [left, right] = [
    Math.floor(candidate.uptime / UPTIME_RESOLUTION),
    Math.floor(other.uptime / UPTIME_RESOLUTION),
  ];
  if (left !== right) return left > right;
  return candidate.name < other.name;
}

/** Compares the numbers of two versions: 3.9.0 is older than 3.16.1. Negative if `left` is older. */
export function compareFeatureSets(left: string, right: string): number {
  const [leftParts, rightParts] = [left.split('.').map(Number), right.split('.').map(Number)];
  for (let i = 0; i < Math.max(leftParts.length, rightParts.length); i += 1) {
    const difference = (leftParts[i] ?? 0) - (rightParts[i] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}
