/**
 * Records the resources that may be active, with their parameters, for the next executor process. One file per resource,
 * readable only by the executor's account because parameters may contain passwords.
 */
import { COUNT, number, record, type Shape, TEXT } from '../../core/base/shape.ts';
import type { ExecutorAction } from '../../core/messages/executor.ts';
import { RecordFolder, type RecordFolderOptions } from '../record-folder.ts';

const OPEN = { isOpen: true };
const ACTION = record(
  {
    call: COUNT,
    resource: TEXT,
    agent: record({ standard: TEXT, type: TEXT }, OPEN),
    operation: TEXT,
    timeout: number(),
    parameters: record({}, OPEN),
  },
  OPEN,
) as Shape<unknown> as Shape<ExecutorAction>;

export class ActiveResourceStore {
  readonly #folder: RecordFolder<ExecutorAction>;

  constructor(options: RecordFolderOptions) {
    this.#folder = new RecordFolder({ ...options, format: 'active resource', shape: ACTION });
  }

  /** Returns one action for each recorded resource, with its parameters. */
  read(): readonly ExecutorAction[] {
    return this.#folder.list().flatMap(name => {
      const action = this.#folder.read(name);
      // Release 0.1.0 can have left an unfinished change in `RESOURCE.new`. Its action has not started.
      return action !== undefined && name === encodeURIComponent(action.resource) ? [action] : [];
    });
  }

  /** Records an action of the resource, or deletes the record if `action` is undefined. */
  save(resource: string, action: ExecutorAction | undefined): void {
    this.#folder.save(encodeURIComponent(resource), action);
  }
}
