/** An edit of the CIB, with the result of the probes that follow a cleanup. */

import { milliseconds } from '../base/time.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { formatOperationKey } from '../model/operation-key.ts';
import { lastRecordId } from '../operation-history/format-record.ts';
import { applyEdit, type Edit } from '../scheduler/explain/edit.ts';
import { editNodeElements } from '../scheduler/explain/edit-parts.ts';
import { attribute, idOf, withAttributes, withChildren, type XmlElement } from '../xml/element.ts';

export function editOnPaper(cib: XmlElement, edit: Edit): XmlElement {
  const probed =
    edit.kind === 'clear-failures'
      ? editNodeElements(cib, edit.node, { history: history => probeAfterStop(history, edit.resource) })
      : cib;
  return applyEdit(probed, edit) ?? probed;
}

/** After a failed stop, the probe finds the service still running. */
function probeAfterStop(history: XmlElement, resource: string): XmlElement {
  const id = idOf(history) ?? '';
  const position = history.children.findIndex(
    record =>
      idOf(record) === lastRecordId(id) &&
      attribute(record, 'operation') === 'stop' &&
      attribute(record, 'rc-code') !== '0',
  );
  const stop = history.children[position];
  if (stop === undefined || stripInstanceNumber(id) !== stripInstanceNumber(resource)) return history;
  const probe = withAttributes(stop, {
    operation: 'monitor',
    operation_key: formatOperationKey(id, 'monitor', milliseconds(0)),
    'rc-code': 0,
    'op-status': 0,
  });
  return withChildren(history, history.children.with(position, probe));
}
