/** The facts that a host reports of its Redis, as far as the procedures on an existing service read them. */
import type { Mark } from './mark.ts';

export interface RedisState {
  /** The password of the agent's user. */
  readonly secret?: string | undefined;
  /** The files have the user for that password, and so has a running server. */
  readonly isEnrolled: boolean;
  /** The file has `appendonly`, and a running server writes an append-only file. */
  readonly keepsLog: boolean;
  /** Absent while the server is stopped. */
  readonly process?:
    | {
        /** Its `run_id`. */
        readonly run: string;
        readonly keys: number;
        readonly mark?: Mark | undefined;
        readonly isWritable: boolean;
        readonly isReplicating: boolean;
        /** The unit of the package has started it, and not an agent. */
        readonly isOfUnit: boolean;
      }
    | undefined;
}
