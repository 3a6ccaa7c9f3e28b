import { getAttributeValue } from '../../core/crm-language/edit/attribute-values.ts';
import { isResource, listObjects } from '../../core/crm-language/objects.ts';
import { isTrue } from '../../core/model/boolean.ts';
import { listResources } from '../cib/list-ids.ts';
import { runChange, runTool } from '../cib/tool.ts';
import type { Command, Level } from '../session/command.ts';
import { changeMetaAttribute } from './resource.ts';

const createSwitch = (value: 'true' | 'false', summary: string): Command => ({
  usage: '[RSC]',
  summary,
  effect: value === 'true' ? 'hands-off' : 'up',
  hasPlan: true,
  disturbsProcedures: value === 'true',
  run: (session, { words: [, id] }) =>
    id === undefined
      ? runChange(session, 'crm_attribute', ['--name', 'maintenance-mode', '--update', value])
      : changeMetaAttribute(session, [id], value === 'true' ? 'maintenance' : 'ready'),
  complete: listResources,
});

/** Actions of `crm_resource --force-…`. */
const ACTIONS = ['start', 'stop', 'monitor', 'check', 'promote', 'demote'];

const ACTION_USAGE = 'RSC ACTION';

export const MAINTENANCE_LEVEL: Level = {
  name: 'maintenance',
  commands: {
    on: createSwitch('true', 'begin the maintenance of a resource, or of the whole cluster'),
    off: createSwitch('false', 'end the maintenance of a resource, or of the whole cluster'),
    action: {
      usage: ACTION_USAGE,
      summary: 'run an action of a resource in maintenance on this node, without the cluster',
      effect: 'on-hosts',
      hasPlan: false,
      disturbsProcedures: false,
      help: `ACTION is one of ${ACTIONS.join(', ')}. Before the end of the maintenance, bring the resource back to the state that the cluster expects.`,
      run: async (session, { words: [, id, action = '', ...rest] }) => {
        if (id === undefined || !ACTIONS.includes(action) || rest.length > 0)
          return session.error(`usage: action ${ACTION_USAGE}; actions: ${ACTIONS.join(', ')}`);
        if (session.shadow !== undefined)
          return session.error('the action would run on this node, but the shell uses a shadow CIB');
        const cib = await session.queryCib();
        if (cib === undefined) return false;
        const objects = listObjects(cib);
        const resource = objects.find(object => object.id === id && isResource(object.kind));
        if (resource === undefined) return session.error(`resource ${id} does not exist`);
        const isInMaintenance =
          isTrue(getAttributeValue(resource.element, 'meta_attributes', 'maintenance')) ||
          objects.some(
            ({ kind, element }) =>
              kind === 'property' && element.children.some(pair => isMaintenanceMode(pair.attributes)),
          );
        if (!isInMaintenance && !session.options.force)
          return session.error(
            `${id} is not in maintenance: the cluster would react to the action. First type "maintenance on ${id}"`,
          );
        const option = `--force-${action === 'monitor' ? 'check' : action}`;
        return runTool(session, 'crm_resource', [option, '--resource', id]);
      },
      complete: (session, words) => (words.length === 1 ? listResources(session) : ACTIONS),
    },
  },
};

const isMaintenanceMode = (attributes: readonly string[]): boolean =>
  attributes.includes('maintenance-mode') && isTrue(attributes[attributes.indexOf('value') + 1]);
