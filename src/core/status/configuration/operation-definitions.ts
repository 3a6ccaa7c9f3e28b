import { hasPlainNvpairs } from '../../cib/nvpairs.ts';
import { digestOfParameterMap, isDigestedParameter } from '../../cib/operation-digests.ts';
import type { XmlElement } from '../../xml/element.ts';
import {
  findOperation,
  type OperatedResource,
  type OperationContext,
  type OperationQuery,
  readOperationMeta,
} from '../operations.ts';
import {
  hasConstantParameters,
  type InheritingElement,
  type RuleReader,
  readAttributeSets,
} from './attribute-sets.ts';

/** The parameters with which an operation would run now, and their digests. */
export class OperationDefinition {
  readonly parameters: ReadonlyMap<string, string>;
  readonly digest: string;
  /** The operation has instance attributes besides those of its resource. */
  readonly hasOwnParameters: boolean;
  readonly #restartParameters: string | undefined;
  #restartDigest: string | undefined;

  constructor(
    parameters: ReadonlyMap<string, string>,
    restartParameters: string | undefined,
    hasOwnParameters: boolean,
  ) {
    this.parameters = parameters;
    this.digest = digestOfParameterMap(parameters);
    this.hasOwnParameters = hasOwnParameters;
    this.#restartParameters = restartParameters;
  }

  /** Digest of the parameters whose change requires a restart. */
  get restartDigest(): string {
    this.#restartDigest ??=
      this.#restartParameters === undefined
        ? this.digest
        : digestOfParameterMap(selectParameters(this.parameters, this.#restartParameters.split(' ')));
    return this.#restartDigest;
  }
}

function selectParameters(
  parameters: ReadonlyMap<string, string>,
  names: readonly string[],
): ReadonlyMap<string, string> {
  const selected = new Map<string, string>();
  for (const name of names) {
    const value = parameters.get(name);
    if (value !== undefined) selected.set(name, value);
  }
  return selected;
}

interface DefinitionQuery {
  readonly name: string;
  readonly interval: number;
  readonly nodeAttributes: ReadonlyMap<string, string>;
  /** Parameters of the resource on the node. */
  readonly parameters: () => ReadonlyMap<string, string>;
  /** Names of the parameters whose change requires a restart, separated by spaces, as in the history. */
  readonly restartParameters: string | undefined;
}

/** A definition, with everything that it depends on. Definitions with rules or references are not cached. */
interface CachedDefinition {
  readonly standard: string | undefined;
  readonly name: string;
  readonly interval: number;
  readonly restartParameters: string | undefined;
  readonly parentContents: readonly (readonly XmlElement[])[];
  readonly operationDefaults: XmlElement | undefined;
  readonly definition: OperationDefinition;
}

/** By the children of the resource's element: all instances of a clone share them, and later documents, too. */
const cache = new WeakMap<readonly XmlElement[], CachedDefinition[]>();

export function getOperationDefinition(
  context: OperationContext,
  resource: OperatedResource,
  query: DefinitionQuery,
): OperationDefinition {
  const { children } = resource.xml;
  if (children.length === 0 || resource.flags.remoteConnection) {
    return createDefinition(context, resource, query);
  }
  const cachedDefinitions = cache.get(children) ?? [];
  const position = findPosition(cachedDefinitions, resource, query);
  const cached = cachedDefinitions[position];
  if (cached !== undefined && isCurrent(cached, resource, context.operationDefaults))
    return cached.definition;
  const definition = createDefinition(context, resource, query);
  if (isConstant(context, resource, query)) {
    const { name, interval, restartParameters } = query;
    cachedDefinitions[position] = {
      standard: resource.agent?.standard,
      name,
      interval,
      restartParameters,
      parentContents: listParentContents(resource),
      operationDefaults: context.operationDefaults,
      definition,
    };
    if (cachedDefinitions.length === 1) cache.set(children, cachedDefinitions);
  }
  return definition;
}

/** Returns the position of the definition in the cache, or the position for a new one. */
function findPosition(
  cachedDefinitions: readonly CachedDefinition[],
  { agent }: OperatedResource,
  { name, interval, restartParameters }: DefinitionQuery,
): number {
  let position = 0;
  for (; position < cachedDefinitions.length; position += 1) {
    const cached = cachedDefinitions[position] as CachedDefinition;
    if (cached.interval !== interval || cached.name !== name) continue;
    if (cached.restartParameters === restartParameters && cached.standard === agent?.standard) break;
  }
  return position;
}

function listParentContents(resource: InheritingElement): readonly (readonly XmlElement[])[] {
  const contents: (readonly XmlElement[])[] = [];
  for (let { parent } = resource; parent !== undefined; parent = parent.parent) {
    contents.push(parent.xml.children);
  }
  return contents;
}

/** Whether neither the parents of the resource nor the operation defaults have changed. */
function isCurrent(
  cached: CachedDefinition,
  resource: InheritingElement,
  operationDefaults: XmlElement | undefined,
): boolean {
  if (cached.operationDefaults !== operationDefaults) return false;
  let depth = 0;
  for (let { parent } = resource; parent !== undefined; parent = parent.parent) {
    if (cached.parentContents[depth] !== parent.xml.children) return false;
    depth += 1;
  }
  return depth === cached.parentContents.length;
}

/** Whether the definition depends on neither rules nor references. */
function isConstant(
  context: OperationContext,
  resource: OperatedResource,
  { name, interval }: DefinitionQuery,
): boolean {
  const config = findOperation(resource, name, interval, { includeDisabled: true })?.xml;
  if (!hasConstantParameters(resource)) return false;
  for (
    let current: InheritingElement | undefined = resource;
    current !== undefined;
    current = current.parent
  ) {
    const { children } = current.xml;
    if (children.some(child => child.name === 'operations' && child.attributes.includes('id-ref')))
      return false;
  }
  return [config, context.operationDefaults].every(
    element => hasPlainSets(element, 'meta_attributes') && hasPlainSets(element, 'instance_attributes'),
  );
}

function createDefinition(
  context: OperationContext,
  resource: OperatedResource,
  { name, interval, nodeAttributes, parameters, restartParameters }: DefinitionQuery,
): OperationDefinition {
  const config = findOperation(resource, name, interval, { includeDisabled: true })?.xml;
  const ownParameters = readOperationParameters(context.rules, config, nodeAttributes);
  const digested = new Map<string, string>();
  const add = (value: string, parameter: string): void => {
    if (isDigestedParameter(parameter) && !digested.has(parameter)) digested.set(parameter, value);
  };
  parameters().forEach(add);
  ownParameters.forEach(add);
  const timeout = readDigestedTimeout(context, resource, { name, interval, config, parameters });
  if (timeout !== undefined) digested.set('CRM_meta_timeout', timeout);
  return new OperationDefinition(digested, restartParameters, ownParameters.size > 0);
}

/** Only digests of recurring operations include the timeout. */
function readDigestedTimeout(
  context: OperationContext,
  resource: OperatedResource,
  query: OperationQuery,
): string | undefined {
  if (query.interval > 0) return readOperationMeta(context, resource, query).get('timeout');
  // The rules of the meta-attributes still determine the next time at which the scheduler must run.
  const hasRules =
    !hasPlainSets(query.config, 'meta_attributes') ||
    !hasPlainSets(context.operationDefaults, 'meta_attributes');
  if (hasRules) readOperationMeta(context, resource, query);
  return undefined;
}

const hasPlainSets = (
  element: XmlElement | undefined,
  setName: 'meta_attributes' | 'instance_attributes',
): boolean => element === undefined || hasPlainNvpairs(element, setName);

/** Reads the instance attributes of an operation itself, without those of its resource. */
export function readOperationParameters(
  rules: RuleReader,
  config: XmlElement | undefined,
  nodeAttributes: ReadonlyMap<string, string> | undefined,
): Map<string, string> {
  const parameters = new Map<string, string>();
  readAttributeSets(rules, config, 'instance_attributes', parameters, { nodeAttributes });
  return parameters;
}
