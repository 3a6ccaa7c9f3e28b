/** The form of a recipe, and the parts that several recipes share. `templates.ts` lists all recipes. */
import type { Failure } from '../../base/failure.ts';
import type { GatePlace } from '../../model/gate-agent.ts';
import * as types from './parameter-types.ts';
import type { TemplateParameter } from './values.ts';

/** The cluster that gets the configuration. */
export interface TargetCluster {
  /** Whether at most one side of a broken network has quorum. */
  readonly hasOneQuorum: boolean;
  /** Returns the id of the resource that has this systemd unit. */
  readonly findUnitOwner: (unit: string) => string | undefined;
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
   * Steps and limits for the administrator, which the cluster cannot check. Each is plain text in whole sentences, which can be followed to
   * the letter on a server with data. The help, the output, the forms and the reference show them.
   */
  readonly conditions?: readonly string[];
  /** Every template also has the parameter `id`: the id of its resource, by default the name of the template. */
  readonly parameters: Readonly<Record<string, TemplateParameter>>;
  /** Crm syntax. `{name}` stands for a parameter. If an optional one has no value, its `key={name}` is left out, or else its line. */
  readonly text: string;
  /** Another text, if this optional parameter has a value. */
  readonly variant?: { readonly parameter: string; readonly text: string };
  /** Refuses values that do not fit together, and computes further ones. `script verify` also works without a cluster. */
  readonly derive?: (
    values: ReadonlyMap<string, string>,
    cluster: TargetCluster | undefined,
  ) => Derivation | Failure;
}

export const required = (type: types.ParameterType, help: string): TemplateParameter => ({ type, help });

export const optional = (type: types.ParameterType, help: string): TemplateParameter => ({
  type,
  help,
  isOptional: true,
});

/** As in "optional" or "default: 3". */
export function describeNeed({ isOptional, default: value }: TemplateParameter): string {
  if (isOptional) return 'optional';
  return value === undefined ? 'required' : `default: ${value}`;
}

export const ADDRESS = {
  ip: required(types.ADDRESS, 'IP address, such as 192.0.2.9 or 192.0.2.9/24'),
  cidr_netmask: optional(types.NETMASK, 'length of the network part, such as 24'),
};

/**
 * A ban would stop the service when all hosts have lost their carrier, so the rule is a preference. A node without a value gets it, too:
 * otherwise the start or the stop of the watch would move the service.
 */
export const formatCarrierWatch = ({
  id,
  resource,
}: {
  readonly id: string;
  readonly resource: string;
}): string =>
  `primitive ${id}-watch ocf:pacemaker:carrier params ip={ip} nic={nic} name=${id} meta self-heal=true \\
  op start timeout=20s op stop timeout=20s op monitor interval=5s timeout=20s
clone ${id} ${id}-watch
location ${id}-preferred ${resource} rule 10000: not_defined ${id} or ${id} ne 0`;
