/** The paths of `same-files` that are never compared, while the administrator relies on the comparison. */

import { MISSING } from '../cib/node-checks.ts';
import { findPathMistake, parseSameFiles, SAME_FILES } from '../model/same-files.ts';
import type { ClusterStatus } from '../status/cluster-status.ts';
import { findDeclarer, listSameFiles } from './host-facts.ts';
import { describeAge, listActiveIds, listCurrentChecks } from './node-checks.ts';
import type { Finding } from './problems.ts';
import { indexResources } from './ties.ts';

const createFinding = (id: string, cause: string) =>
  ({ kind: 'ineffective-value', severity: 'attention', subject: id, resources: [id], cause }) as const;

const listWrongWords = (status: ClusterStatus): readonly Finding[] =>
  [...indexResources(status).values()].flatMap(resource => {
    const id = findDeclarer(resource);
    return parseSameFiles(resource.meta.get(SAME_FILES))
      .flatMap(word => findPathMistake(word) ?? [])
      .map(mistake => ({
        ...createFinding(id, 'wrong-same-files'),
        text: `For ${id}, ${mistake}`,
        details: 'No node compares that path.',
      }));
  });

/** The active node is the model for the spares, so a typing error there passes on each of them. */
const listMissingPaths = (status: ClusterStatus): readonly Finding[] =>
  [...listCurrentChecks(status)].flatMap(([node, { services, time }]) =>
    services.flatMap(({ id, facts }) => {
      const resource = indexResources(status).get(id);
      if (resource === undefined || !listActiveIds(node).has(id)) return [];
      // An administrator works on it.
      if (!resource.flags.managed || node.maintenance) return [];

      const declarer = findDeclarer(resource);
      const missing = facts.filter(
        ({ name, need, value }) =>
          need === 'declared' && value === MISSING && listSameFiles(resource).includes(name),
      );
      return missing.map(({ name }) => {
        const sentence = `${name} is in same-files of ${declarer}, but is missing on ${node.name}, where it runs`;
        return {
          ...createFinding(declarer, 'missing-same-file'),
          nodes: [node.name],
          ...describeAge(status, sentence, time),
        };
      });
    }),
  );

/** The members of a group have equal findings. */
export function findIneffectiveSameFiles(status: ClusterStatus): readonly Finding[] {
  const findings = [...listWrongWords(status), ...listMissingPaths(status)];
  return [...new Map(findings.map(finding => [finding.text, finding])).values()];
}
