/** The form of a recipe. `templates.ts` lists all recipes. */
import type { Failure } from '../../base/failure.ts';
import type { GatePlace } from '../../model/gate-agent.ts';
import type { Condition } from './conditions.ts';
import type * as types from './parameter-types.ts';
import type { TemplateParameter } from './values.ts';

/** The cluster that gets the configuration. */
export interface TargetCluster {
  /** Whether at most one side of a broken network has quorum. */
  readonly hasOneQuorum: boolean;
  /** Whether the scheduler compares the utilization `memory` of a resource with the capacities of the nodes. */
  readonly countsMemory: boolean;
  /** The folders that a resource mounts. Nothing if its agent can provide any folder. */
  readonly listMountPoints: (resource: string) => readonly string[] | undefined;
  /** Whether a resource is in no clone or bundle, and follows no primary. */
  readonly canMoveAlone: (resource: string) => boolean;
  /** The promotable clone or bundle that a resource is, or is a part of. */
  readonly findPromotable: (resource: string) => string | undefined;
  readonly findGatePlace: (service: string) => GatePlace | Failure;
}

export interface Derivation {
  /** Further placeholders of the text. One that is missing here counts as an optional parameter without a value. */
  readonly values: types.Values;
  readonly notes?: readonly string[];
}

export interface Template {
  readonly category: string;
  readonly summary: string;
  /**
   * The help and the reference show all of them, the output and the forms only the inherent ones. In a quoted command, the name of a
   * parameter in capitals stands for its value.
   */
  readonly conditions?: readonly Condition[];
  /** Every template also has the parameter `id`: the id of its resource, by default the name of the template. */
  readonly parameters: Readonly<Record<string, TemplateParameter>>;
  /** It takes the values `env-NAME`. `{variables}` stands for them in the text, among the parameters of the unit. */
  readonly takesVariables?: true;
  /**
   * Crm syntax. `{name}` stands for a parameter. If an optional one has no value, its `key={name}` is left out, or else its line.
   * A function chooses the statements by the parameters that have a value.
   */
  readonly text: string | ((values: ReadonlyMap<string, string>) => string);
  /** Refuses values that do not fit together, and computes further ones. `script verify` also works without a cluster. */
  readonly derive?: (
    values: ReadonlyMap<string, string>,
    cluster: TargetCluster | undefined,
  ) => Derivation | Failure;
}

/** A parameter with its place in the form of the web page. */
export interface RecipeParameter extends TemplateParameter {
  /** A few plain words. */
  readonly label: string;
  /** The form shows it at once, although it is not required. */
  readonly isUsual?: true;
  /** The form proposes its value as the id. */
  readonly givesName?: true;
  /** Replaces `noteWithoutValue`, which names commands of the shell. */
  readonly noteInForm?: string;
}

/** A template that the web page lists. */
interface ListedTemplate extends Template {
  /** The kind of service, in plain words. */
  readonly title: string;
  /** Its section of the manual, relative to docs/. */
  readonly page: string;
}

/** It changes only the configuration, so the web page has a form for it. */
export interface Recipe extends ListedTemplate {
  readonly parameters: Readonly<Record<string, RecipeParameter>>;
  /** It adds something to another service, and serves no client by itself. */
  readonly isPart?: true;
  /** A question of the form. "Yes" leads to the other recipe, which has no entry of its own in the list. */
  readonly alternative?: {
    readonly question: string;
    readonly recipe: string;
    readonly ifNo: string;
    readonly ifYes: string;
  };
}

/** It also changes the hosts, which needs root. The web page shows its command. */
export interface TerminalRecipe extends ListedTemplate {
  readonly command: string;
}

export const required = (type: types.ParameterType, label: string, help: string): RecipeParameter => ({
  type,
  label,
  help,
});

export const optional = (type: types.ParameterType, label: string, help: string): RecipeParameter => ({
  ...required(type, label, help),
  isOptional: true,
});

/** A phrase such as "optional" or "default: 3". */
export function describeNeed({ isOptional, default: value }: TemplateParameter): string {
  if (isOptional) return 'optional';
  return value === undefined ? 'required' : `default: ${value}`;
}
