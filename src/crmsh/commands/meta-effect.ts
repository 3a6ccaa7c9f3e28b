/** Checks that the scheduler will act on a meta attribute that a command such as `resource stop` has set. */

import { failWith } from '../../core/base/failure.ts';
import { formatList } from '../../core/base/text.ts';
import type { ChangeResult } from '../../core/crm-language/objects.ts';
import { isTrue } from '../../core/model/boolean.ts';
import { getDisplayId, isActive } from '../../core/report/status/resource-properties.ts';
import type { ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { awaitsRepeatedStop } from '../../core/status/fenced-failures.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { idOf, type XmlElement } from '../../core/xml/element.ts';
import { hostTime } from '../../system/clock.ts';
import type { Session } from '../session/session.ts';

interface Setting {
  readonly ids: readonly string[];
  readonly name: string;
  readonly value: string;
}

const listLeaves = (resource: ResourceStatus): readonly ResourceStatus[] =>
  resource.kind === 'group' || resource.kind === 'clone' ? resource.children.flatMap(listLeaves) : [resource];

const formatIds = (resources: readonly ResourceStatus[]): string =>
  formatList([...new Set(resources.map(getDisplayId))]);

/** Such a resource counts as unmanaged, but the DC repeats its stop. */
const isOnlyBlockedInAttempt = (status: ClusterStatus, leaf: ResourceStatus): boolean =>
  !leaf.flags.maintenance &&
  isTrue(leaf.meta.get('is-managed') ?? 'true') &&
  awaitsRepeatedStop(status, leaf);

export function checkMetaEffect(
  session: Session,
  cib: XmlElement,
  { ids, name, value }: Setting,
): ChangeResult {
  const status = readClusterStatus({ cib, ...hostTime() });
  const leaves = [...status.resourceById.values()]
    .filter(({ xml }) => ids.includes(idOf(xml) ?? ''))
    .flatMap(listLeaves)
    .filter(({ flags }) => !flags.removed);
  const overruled = leaves.filter(({ meta }) => meta.get(name) !== value);
  if (overruled.length > 0) {
    const text = `${name}=${value} has no effect on ${formatIds(overruled)}`;
    // With another setting, the administrator has chosen that members keep their values.
    if (session.options.manageChildren === 'always')
      return failWith(
        `${text}: a template or a reference has another value that takes precedence; change it there`,
      );
    session.warn(`${text}: another value takes precedence`);
  }
  const unmanaged = leaves.filter(
    leaf =>
      !leaf.flags.managed &&
      isActive(leaf, 'any') === (value === 'Stopped') &&
      !isOnlyBlockedInAttempt(status, leaf),
  );
  if (name === 'target-role' && unmanaged.length > 0)
    session.warn(`${name}=${value} has no effect while the cluster does not manage ${formatIds(unmanaged)}`);
  return { cib };
}
