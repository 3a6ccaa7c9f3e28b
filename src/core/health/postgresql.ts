/** The states that the agent for PostgreSQL publishes as node attributes. */
import { AGENT, COMMITS_WAIT, nameAttributes, parseState } from '../postgresql/attributes.ts';
import { getDisplayId } from '../report/status/resource-properties.ts';
import type { ClusterStatus, ResourceStatus } from '../status/cluster-status.ts';
import type { Finding } from './problems.ts';

const listCopies = (instances: readonly ResourceStatus[]) =>
  instances
    .filter(({ agent }) => agent?.type === AGENT.type && agent.provider === AGENT.provider)
    .flatMap(instance => {
      const names = nameAttributes(getDisplayId(instance));
      return instance.activeOn.flatMap(({ name, online, attributes }) => {
        const state = attributes.get(names.state);
        return online && state !== undefined ? { node: name, state, kept: attributes.get(names.kept) } : [];
      });
    })
    .sort((left, right) => (left.node < right.node ? -1 : 1));

/** For the instances or their clone, whose row is folded at first. Empty for another agent. */
export const describeCopies = (resources: readonly ResourceStatus[]): string =>
  listCopies(resources.flatMap(resource => [resource, ...resource.children]))
    .map(({ node, state }) => `${node} ${state}`)
    .join('; ');

function judgeState(id: string, node: string, state: string): Omit<Finding, 'kind'> | undefined {
  const { condition, details } = parseState(state);
  const [copy, option] = [`${id} on ${node}`, id === 'postgresql' ? '' : ` id=${id}`];
  switch (condition) {
    case 'waiting':
      return {
        severity: 'attention',
        text: `${copy} is not promoted: ${details}`,
        details: `Bring back the node with the newest data. If they are gone, "crm script run postgresql-takeover${option} primary=${node} --plan" shows the loss.`,
      };
    case 'conflict':
      return {
        severity: 'failed',
        text: `${copy} is not repaired: ${details}`,
        details: `No node is promoted beside it. Save the data that you need; then "crm script run postgresql${option} replace=${node}" makes a new copy.`,
      };
    case 'hindered':
      return { severity: 'attention', text: `${copy}: ${details}`, details: 'The agent tries again.' };
    case 'repairing':
      return { severity: 'attention', text: `${copy} is being repaired: ${details}` };
    default:
      if (details === '') return undefined;
      return {
        severity: details === COMMITS_WAIT ? 'failed' : 'attention',
        text: `${copy} is ${condition === 'standby' ? 'a' : 'the'} ${state}`,
      };
  }
}

export const findDatabaseProblems = ({ resources }: ClusterStatus): readonly Finding[] =>
  resources.flatMap(({ id, children }) =>
    listCopies(children).flatMap(({ node, state, kept }) => {
      const note = {
        severity: 'note',
        text: `A repair of ${id} on ${node} has kept ${kept}`,
        details: 'Delete that folder if you miss no data.',
      } as const;
      return [judgeState(id, node, state), kept === undefined ? undefined : note].flatMap(finding =>
        finding === undefined ? [] : { kind: 'database-copy' as const, subject: id, ...finding },
      );
    }),
  );
