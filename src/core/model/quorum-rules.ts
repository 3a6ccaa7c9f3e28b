/** The settings by which Corosync counts the votes. Only the hosts have them, so each `pacemakerd` copies them into a node attribute. */

/** Absent if the rules are the usual ones. An example: `votes=1:2,2:1,3:1 expected=4 tie-breakers=1,2,3`. */
export const QUORUM_RULES = '#quorum';

export interface QuorumRules {
  /** The votes by the id of the node. */
  readonly votes: ReadonlyMap<string, number>;
  /** The expected votes, with those of the device. */
  readonly expectedVotes: number;
  readonly deviceVotes: number;
  readonly isTwoNode: boolean;
  readonly isLastManStanding: boolean;
  /** For `auto_tie_breaker`: the first of these ids that is a member gives the quorum to half of the votes. */
  readonly tieBreakers: readonly string[];
}

/** The rules as `crm cluster init` writes them. */
export const createUsualRules = (ids: readonly string[], deviceVotes = 0): QuorumRules => ({
  votes: new Map(ids.map(id => [id, 1])),
  expectedVotes: ids.length + deviceVotes,
  deviceVotes,
  isTwoNode: ids.length === 2 && deviceVotes === 0,
  isLastManStanding: false,
  tieBreakers: [],
});

const formatWords = (rules: QuorumRules): string =>
  Object.entries({
    votes: [...rules.votes].map(([id, count]) => `${id}:${count}`).join(),
    expected: rules.expectedVotes,
    device: rules.deviceVotes,
    'two-node': Number(rules.isTwoNode),
    'last-man-standing': Number(rules.isLastManStanding),
    'tie-breakers': rules.tieBreakers.join(),
  })
    .flatMap(([name, value]) => (value ? `${name}=${value}` : []))
    .join(' ');

export function formatQuorumRules(rules: QuorumRules): string | undefined {
  const text = formatWords(rules);
  return text === formatWords(createUsualRules([...rules.votes.keys()])) ? undefined : text;
}

/** Ignores the words of a later release. */
export function parseQuorumRules(text: string): QuorumRules | undefined {
  const words = new Map(text.split(' ').map(word => [word.split('=')[0], word.split('=')[1]]));
  const readNumber = (name: string): number => Number(words.get(name)) || 0;
  const pairs = [...(words.get('votes') ?? '').matchAll(/(?:^|,)(\d+):(\d+)/g)];
  if (pairs.length === 0) return undefined;
  return {
    votes: new Map(pairs.map(([, id = '', count]) => [id, Number(count)])),
    expectedVotes: readNumber('expected'),
    deviceVotes: readNumber('device'),
    isTwoNode: readNumber('two-node') === 1,
    isLastManStanding: readNumber('last-man-standing') === 1,
    tieBreakers: words.get('tie-breakers')?.split(',') ?? [],
  };
}
