import type { CertificateExpiry } from '../../../messages/executor-remote.ts';
import { CERTIFICATE_EXPIRY } from '../../../model/certificate-expiry.ts';
import { nodeName } from '../../../model/names.ts';
import { type Turn, writeNodeAttribute } from '../turn.ts';
import { getServedNode } from './served-node.ts';

/** For the health. The executor repeats its report, and a value that is unchanged causes no write of the CIB. */
export function writeCertificateExpiries(turn: Turn, expiries: readonly CertificateExpiry[]): void {
  if (turn.state.join?.phase !== 'joined') return;
  for (const { node, expiry } of expiries) {
    const name = node === undefined ? turn.env.node.name : nodeName(node);
    if (node === undefined || getServedNode(turn.state, name).isHeld)
      writeNodeAttribute(turn, name, CERTIFICATE_EXPIRY, expiry);
  }
}
