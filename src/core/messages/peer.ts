/** Messages between daemons of different nodes. The `*-codec.ts` files convert them to and from Pacemaker's XML. */
import { record, type TypeOf, variants } from '../base/shape.ts';
import { ATTRIBUTE_MESSAGE } from './attributes.ts';
import { CIB_MESSAGE } from './cib.ts';
import { CONTROLLER_MESSAGE } from './controller.ts';
import { FENCER_MESSAGE } from './fencer.ts';
import { TASK_MESSAGE } from './node-tasks.ts';
import { RECORDER_MESSAGE } from './recorder.ts';

export const PEER_MESSAGE = variants('to', {
  cib: record({ body: CIB_MESSAGE }),
  attributes: record({ body: ATTRIBUTE_MESSAGE }),
  controller: record({ body: CONTROLLER_MESSAGE }),
  fencer: record({ body: FENCER_MESSAGE }),
  recorder: record({ body: RECORDER_MESSAGE }),
  tasks: record({ body: TASK_MESSAGE }),
});
export type PeerMessage = TypeOf<typeof PEER_MESSAGE>;
