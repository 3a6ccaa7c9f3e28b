/** Compares a primitive with the metadata of its agent. */
import { findSimilarName } from '../../core/base/similar-name.ts';
import type { Finding } from '../../core/crm-language/check-references.ts';
import type { AgentReference } from '../../core/daemons/contract.ts';
import { isTrue } from '../../core/model/boolean.ts';
import { parseIntervalOrZero } from '../../core/model/interval.ts';
import { findOption } from '../../core/model/options/registry.ts';
import { attribute, child, childrenNamed, element, type XmlElement } from '../../core/xml/element.ts';
import { getName, getTimeout, type Primitive } from './primitives.ts';

export type Problem = Omit<Finding, 'object'> & { readonly isShortTimeout?: true };

export const createError = (message: string): Problem => ({ severity: 'error', message });
export const createWarning = (message: string): Problem => ({ severity: 'warning', message });

export const formatAgent = ({ standard, provider, type }: AgentReference): string =>
  [standard, provider, type].filter(part => part !== undefined).join(':');

export function listMetadata(metadata: XmlElement, kind: 'parameter' | 'action'): readonly XmlElement[] {
  const list = child(metadata, `${kind}s`);
  return list === undefined ? [] : childrenNamed(list, kind);
}

export const findMetadataProblems = (primitive: Primitive, metadata: XmlElement): readonly Problem[] => [
  ...findParameterProblems(primitive, metadata),
  ...findUnknownOperations(primitive, metadata),
  ...findShortTimeouts(primitive, metadata),
];

export function suggestName(name: string, candidates: readonly string[]): string | undefined {
  const similar = findSimilarName(name, candidates);
  return similar && `did you mean ${similar}?`;
}

type ParameterNames = Pick<Primitive, 'agent' | 'parameters' | 'inheritedParameters'>;

export const findParameterProblems = (
  primitive: ParameterNames,
  metadata: XmlElement,
): readonly Problem[] => [
  ...findMissingParameters(primitive, metadata),
  ...findUnknownParameters(primitive, metadata),
];

const SET_BY_FENCER = ['action', 'plug', 'port', 'nodename'];

function findMissingParameters(
  { agent, parameters, inheritedParameters }: ParameterNames,
  metadata: XmlElement,
): readonly Problem[] {
  const names = [
    ...parameters,
    ...inheritedParameters,
    ...(agent.standard === 'stonith' ? SET_BY_FENCER : []),
  ];
  return listMetadata(metadata, 'parameter')
    .filter(isRequired)
    .filter(
      parameter =>
        !names.includes(getName(parameter)) && !names.includes(attribute(parameter, 'obsoletes') ?? ''),
    )
    .map(parameter =>
      createError(`agent ${formatAgent(agent)} requires the parameter ${getName(parameter)}`),
    );
}

/** Fence agents mark both the old and the new name of a parameter as required. */
function isRequired(parameter: XmlElement): boolean {
  const content = child(parameter, 'content');
  const hasDefault = content !== undefined && (attribute(content, 'default') ?? '') !== '';
  return (
    isTrue(attribute(parameter, 'required')) && !isTrue(attribute(parameter, 'deprecated')) && !hasDefault
  );
}

/** The shell functions of resource-agents read these for every agent. */
const COMMON_PARAMETERS = ['trace_ra', 'trace_dir', 'trace_file', 'OCF_CHECK_LEVEL'];

function findUnknownParameters(
  { agent, parameters }: ParameterNames,
  metadata: XmlElement,
): readonly Problem[] {
  const names = listMetadata(metadata, 'parameter').map(getName);
  const isCommon = (name: string) =>
    agent.standard === 'stonith'
      ? findOption('fence-device', name) !== undefined
      : COMMON_PARAMETERS.includes(name);
  return [...new Set(parameters)]
    .filter(name => !names.includes(name) && !isCommon(name))
    .map(name => {
      const hint = suggestName(name, names) ?? `"ra info ${formatAgent(agent)}" lists the parameters`;
      return createError(`agent ${formatAgent(agent)} has no parameter ${name}; ${hint}`);
    });
}

/** Many agents do not list all their actions, so only a name that is close to a listed one counts as a mistake. */
function findUnknownOperations({ operations }: Primitive, metadata: XmlElement): readonly Problem[] {
  const names = [
    'start',
    'stop',
    'monitor',
    'promote',
    'demote',
    'notify',
    'reload',
    'status',
    ...listMetadata(metadata, 'action').map(getName),
  ];
  return operations.map(getName).flatMap(name => {
    const hint = names.includes(name) ? undefined : suggestName(name, names);
    return hint === undefined ? [] : createWarning(`the agent has no operation ${name}; ${hint}`);
  });
}

/** Enough to connect to a running host twice. The agent's advice is for a guest that still boots. */
export const CONNECTION_TIMEOUT = '15s';

const isEnoughToConnect = (primitive: Primitive, operation: XmlElement): boolean =>
  formatAgent(primitive.agent) === 'ocf:pacemaker:remote' &&
  getName(operation) !== 'monitor' &&
  parseIntervalOrZero(getTimeout(primitive, operation)) >= parseIntervalOrZero(CONNECTION_TIMEOUT);

function findShortTimeouts(primitive: Primitive, metadata: XmlElement): readonly Problem[] {
  const implicitOperations = ['start', 'stop']
    .filter(name => !primitive.operations.map(getName).includes(name))
    .map(name => element('op', { name }));
  const phrases = [...implicitOperations, ...primitive.operations].flatMap(operation => {
    if (isEnoughToConnect(primitive, operation)) return [];
    const timeout = getTimeout(primitive, operation);
    const advised = findAdvisedTimeout(metadata, operation);
    if (parseIntervalOrZero(timeout) >= parseIntervalOrZero(advised)) return [];
    return `of ${getName(operation)} is ${timeout}, but the agent advises ${advised}`;
  });
  if (phrases.length === 0) return [];
  const advice = `"configure default-timeouts ${primitive.id}" sets ${phrases.length === 1 ? 'it' : 'them'}`;
  const message = `the timeout ${[...new Set(phrases)].join('; that ')}; ${advice}`;
  return [{ ...createWarning(message), isShortTimeout: true }];
}

export const isForPromoted = (operation: XmlElement): boolean =>
  /^(Promoted|Master)$/.test(attribute(operation, 'role') ?? '');

export function findAdvisedTimeout(metadata: XmlElement, operation: XmlElement): string | undefined {
  const actions = listMetadata(metadata, 'action').filter(action => getName(action) === getName(operation));
  const action = actions.find(action => isForPromoted(action) === isForPromoted(operation)) ?? actions[0];
  return action && attribute(action, 'timeout');
}
