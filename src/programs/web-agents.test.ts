import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { createAgents } from './web-agents.ts';

const ALERT = { id: 'mail', timestampFormat: '%H', parameters: new Map(), kinds: new Set(['node']) };

for (const [fault, script, mode, timeout, ending] of [
  ['is missing', undefined, 0, 60_000, /agent is not installed, or its interpreter is missing$/],
  ['is not executable', 'true', 0o644, 60_000, /agent is not executable for the account of this server$/],
  ['hangs', 'exec sleep 600', 0o755, 50, /agent did not end within [\d.]+ m?s$/],
  ['fails', 'echo no relay >&2; exit 3', 0o755, 60_000, /agent exited with status 3: no relay$/],
] as const)
  test(`the test of an alert says that its agent ${fault}`, async context => {
    const folder = mkdtempSync(join(tmpdir(), 'alert-'));
    context.after(() => rmSync(folder, { recursive: true }));
    const path = join(folder, 'agent');
    if (script !== undefined) writeFileSync(path, `#!/bin/sh\n${script}\n`, { mode });

    const { ok, message } = await createAgents(process.env).sendAlert({ ...ALERT, path, timeout }, 'node1');
    assert.equal(ok, false);
    assert.match(message, ending);
  });
