/**
 * Records the resources that may be active, with their parameters, for the next executor process. One file per resource,
 * readable only by the executor's account because parameters may contain passwords.
 */
import { type ExecutorAction, REPORTED_ACTION } from '../../core/messages/executor.ts';
import { RecordFolder, type RecordFolderOptions } from '../record-folder.ts';

export class ActiveResourceStore {
  readonly #folder: RecordFolder<ExecutorAction>;

  constructor(options: RecordFolderOptions) {
    this.#folder = new RecordFolder({ ...options, format: 'active resource', shape: REPORTED_ACTION });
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
