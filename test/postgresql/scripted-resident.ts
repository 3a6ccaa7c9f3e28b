/** A resident whose monitor follows the parameters `status`, `settles`, `reason`, `output` and `program`. */
import { spawnSync } from 'node:child_process';
import { serveMonitors } from '../../src/agents/resident.ts';

const { setTimeout } = globalThis;
if (process.env.HASTE)
  Object.assign(globalThis, { setTimeout: (run: () => void, ms: number) => setTimeout(run, ms / 100) });

await serveMonitors(async (environment, action) => {
  if (action === 'notify') return { status: 5, isSettled: false };

  const { OCF_RESKEY_status, OCF_RESKEY_settles, OCF_RESKEY_reason, OCF_RESKEY_program } = environment;
  if (OCF_RESKEY_reason) process.stderr.write(OCF_RESKEY_reason);
  if (OCF_RESKEY_program) spawnSync('sh', ['-c', OCF_RESKEY_program]);
  const output = environment.OCF_RESKEY_output;
  return { status: Number(OCF_RESKEY_status ?? 0), isSettled: OCF_RESKEY_settles !== 'no', output };
});
process.exit();
