/** The states that the agent for Redis publishes as node attributes. A replica that is not listed has the problem `replica-not-ready`. */
import { nameCopyAttributes, parseState } from '../cib/copy-attributes.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { AGENT, formatScript, STOCK_AGENT } from '../redis/attributes.ts';
import { getDisplayId } from '../report/status/resource-properties.ts';
import type { ClusterStatus, ResourceStatus } from '../status/cluster-status.ts';
import { attribute, walk } from '../xml/element.ts';
import type { Finding } from './problems.ts';

type Judgement = Omit<Finding, 'kind'>;

export const isRedisCopy = ({ agent }: ResourceStatus): boolean =>
  agent?.type === AGENT.type && agent.provider === AGENT.provider;

export const isStockRedis = ({ agent }: ResourceStatus): boolean =>
  agent?.type === STOCK_AGENT.type && agent.provider === STOCK_AGENT.provider;

/** The earlier recipe has this parameter, and this form of the id. */
const isOfEarlierRecipe = (id: string, instance: ResourceStatus): boolean =>
  isStockRedis(instance) &&
  getDisplayId(instance) === `${id}-server` &&
  [...walk(instance.xml)].some(pair => attribute(pair, 'name') === 'wait_last_known_master');

const judgeStockAgent = (id: string): Judgement => ({
  severity: 'attention',
  cause: 'stock-agent',
  text: `${id} has the agent of the distribution, which can replace all keys by an empty or stale copy`,
  details: `"${formatScript('redis', id)}" changes the agent, and restarts no server. It needs Redis 7, and this release on all nodes.`,
});

function judgeState(
  id: string,
  node: string,
  { state, hasPrimary }: { readonly state: string; readonly hasPrimary: boolean },
): Judgement | undefined {
  const { condition, details } = parseState(state);
  const common = { severity: 'attention', cause: condition, nodes: [node] } as const;
  const takeover = formatScript('redis-takeover', id, `primary=${node} --plan`);

  switch (condition) {
    case 'waiting':
      return {
        ...common,
        text: `${id} on ${node} is not promoted: ${details}`,
        details: `Bring back the nodes with the latest keys. If those are gone for good, "${takeover}" shows the loss.`,
        noWarning: 'incident',
        noAlert: 'incident',
      };
    case 'conflict':
      return {
        ...common,
        text: `${id} on ${node} follows no primary: ${details}`,
        details: hasPrimary
          ? `"${formatScript('redis', id, `replace=${node}`)}" moves them aside, and makes a copy.`
          : `To serve them, see "${takeover}". Its replace= moves the keys of other nodes aside.`,
      };
    case 'hindered':
      return {
        ...common,
        text: `${id} on ${node}: ${details}`,
        details: `The agent tries again. If the host lacks the user pacemaker, "${formatScript('redis', id)}" adds it.`,
      };
    case 'primary':
      return details === ''
        ? undefined
        : { ...common, cause: 'refused-writes', text: `${id} on ${node}: ${details}` };
    default:
      return undefined;
  }
}

function judgeClone({ id, children }: ResourceStatus): readonly Judgement[] {
  if (children.some(instance => isOfEarlierRecipe(id, instance))) return [judgeStockAgent(id)];

  const hasPrimary = children.some(({ role }) => role === 'Promoted');
  return children.filter(isRedisCopy).flatMap(instance =>
    instance.activeOn.flatMap(({ name, online, attributes }) => {
      const state = attributes.get(nameCopyAttributes(getDisplayId(instance)).state) ?? '';
      return (online && judgeState(id, name, { state, hasPrimary })) || [];
    }),
  );
}

export const findRedisProblems = ({ resources }: ClusterStatus): readonly Finding[] =>
  resources.flatMap(clone =>
    judgeClone(clone).map(judgement => ({
      kind: 'database-copy' as const,
      subject: clone.id,
      resources: [clone.id],
      ...judgement,
    })),
  );

/** Whether the server has older keys than the primary, or other ones. False for another agent. */
export const isStaleRedis = ({ resources }: ClusterStatus, resource: string, node: string): boolean =>
  resources.some(({ id, children }) =>
    children.filter(isRedisCopy).some(instance => {
      const server = getDisplayId(instance);
      const state = instance.activeOn
        .find(({ name }) => name === node)
        ?.attributes.get(nameCopyAttributes(server).state);
      return (
        state !== undefined &&
        [id, server].includes(stripInstanceNumber(resource)) &&
        parseState(state).condition !== 'replica'
      );
    }),
  );
