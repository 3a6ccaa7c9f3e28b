/** `crm resource secret`. */

import { findUnitParameters } from '../../core/cib/unit-parameters.ts';
import { setAttributeValue } from '../../core/crm-language/edit/attribute-values.ts';
import { isResource, listObjects } from '../../core/crm-language/objects.ts';
import { SECRET_MARK } from '../../core/model/secrets.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { admitToolWrite } from '../cib/admit.ts';
import { listResources } from '../cib/list-ids.ts';
import { runTool } from '../cib/tool.ts';
import type { Command, InputLine } from '../session/command.ts';
import type { Session } from '../session/session.ts';

const ACTIONS = ['set', 'stash', 'unstash', 'delete', 'show', 'check'];
const USAGE = 'RSC {set NAME VALUE | stash NAME | unstash NAME | delete NAME | show NAME | check NAME}';

export const SECRET_COMMAND: Command = {
  usage: USAGE,
  summary: 'keep the value of a parameter, such as a password, out of the configuration',
  effect: 'on-hosts',
  hasPlan: false,
  disturbsProcedures: false,
  help: `set      make VALUE the secret value
stash    move the value from the configuration to files that only root can read
unstash  move the value back to the configuration
delete   delete the parameter and its value
show     print the value
check    compare the value with its digest

For a systemd unit, NAME is env-VARIABLE. "cibsecret --whole-input set RSC NAME <FILE" keeps the value out of the command line.`,
  run: runSecret,
  complete: (session, words) => (words.length === 1 ? listResources(session) : ACTIONS),
};

async function runSecret(session: Session, { words }: InputLine): Promise<boolean> {
  const [, id, action = '', name, ...values] = words;
  const isComplete = id !== undefined && name !== undefined && values.length === (action === 'set' ? 1 : 0);
  if (!isComplete || !ACTIONS.includes(action)) return session.error(`usage: secret ${USAGE}`);

  const isChange = action !== 'show' && action !== 'check';
  if (isChange && session.shadow !== undefined)
    return session.error('secrets are files on the nodes, which a shadow CIB cannot hold');

  const edit = (cib: XmlElement): XmlElement => {
    if (action === 'delete') return setParameter(cib, { id, name }, undefined);
    // A finding could show a new secret, so the admission gets no value. Only for a unit does the name decide anything.
    const isUnitSecret = action !== 'unstash' && findUnitParameters(cib, id) !== undefined;
    return isUnitSecret ? setParameter(cib, { id, name }, SECRET_MARK) : cib;
  };
  if (isChange && !(await admitToolWrite(session, edit))) return false;

  return runTool(session, 'cibsecret', ['--', action === 'show' ? 'get' : action, id, name, ...values]);
}

function setParameter(
  cib: XmlElement,
  { id, name }: Readonly<Record<'id' | 'name', string>>,
  value: string | undefined,
): XmlElement {
  const resource = listObjects(cib).find(object => object.id === id && isResource(object.kind));
  if (resource === undefined) return cib;
  return setAttributeValue(cib, { kind: resource.kind, object: id, set: 'instance_attributes', name }, value);
}
