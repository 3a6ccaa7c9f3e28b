import assert from 'node:assert/strict';
import { setTimeout as wait } from 'node:timers/promises';
import type { Hosts } from './hosts.ts';

const FINDING = /^(?:WARNING|ERROR)|^status [^0]/m;
/** A new replica is ready to take over only after its first monitors. */
const ATTEMPTS = 4;
const PAUSE_MS = 10_000;

/** `crm cluster health` finds nothing, in the cluster or on its hosts. */
export async function assertNoWarning(hosts: Pick<Hosts, 'execute'>, host = 'node1'): Promise<void> {
  const check = () => hosts.execute(host, 'crm_resource --wait; crm cluster health 2>&1; echo "status $?"');
  let output = await check();
  for (let attempt = 1; attempt < ATTEMPTS && FINDING.test(output); attempt += 1)
    output = await wait(PAUSE_MS).then(check);
  console.log(output);
  assert.doesNotMatch(output, FINDING);
}
