/**
 * The deletion of a service whose hosts have different releases. Its bans would be deleted with it. Added again, also under another id,
 * an old release could then start on the data of a new one.
 */

import { formatDeployCommand } from '../../core/cib/procedure-records.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import { DEPLOY_PREFIX, formatDeployHoldPrefix } from '../../core/model/command-ids.ts';
import { idOf, type XmlElement } from '../../core/xml/element.ts';
import type { Comparison } from './comparison.ts';
import { createFinding, type Finding } from './finding.ts';

const listIds = (cib: XmlElement, section: 'crm_config' | 'constraints'): readonly string[] =>
  (sectionOf(cib, section)?.children ?? []).flatMap(object => idOf(object) ?? []);

export const listDeletedDeployments = ({ before, after }: Comparison): readonly Finding[] =>
  before.resources
    .filter(({ id }) => !after.resourceById.has(id))
    .flatMap(({ id }) => {
      const isUnfinished = listIds(before.cib, 'crm_config').includes(`${DEPLOY_PREFIX}${id}`);
      const holds = listIds(before.cib, 'constraints').filter(hold =>
        hold.startsWith(formatDeployHoldPrefix(id)),
      );
      if (!isUnfinished && holds.length === 0) return [];

      const remedy = isUnfinished
        ? `give it up with "${formatDeployCommand(id)} --abort"`
        : `run "crm configure delete ${holds.join(' ')}" if ${id} is removed for good`;
      const message = `${id}: its hosts can have different releases, and only its deployment keeps them apart; first deploy one release on all hosts, or ${remedy}`;
      return createFinding('deleted-deployment', { object: id, message });
    });
