/** Compares the changed primitives of the page or the API with the metadata on this host. The shell does that when it reads a statement. */

import { parseXml } from '../core/xml/parse.ts';
import type { ChangedPrimitive } from '../planning/agents/changed-primitives.ts';
import { findMetadataProblems, formatAgent, suggestName } from '../planning/agents/metadata-checks.ts';
import type { Primitive } from '../planning/agents/primitives.ts';
import { createFinding, type Finding } from '../planning/risks/finding.ts';
import type { Agents } from './services.ts';

export async function listMetadataFindings(
  agents: Agents,
  primitives: readonly ChangedPrimitive[],
): Promise<readonly Finding[]> {
  const checks = new Map<string, Check>();
  const getCheck = async ({ agent }: Primitive): Promise<Check> => {
    const name = formatAgent(agent);
    const check = checks.get(name) ?? (await createCheck(agents, name));
    checks.set(name, check);
    return check;
  };

  const findings: Finding[] = [];
  for (const { primitive, old, isActive } of primitives) {
    const { id: object } = primitive;
    const known = old === undefined ? [] : (await getCheck(old)).describe(old);
    const { isMissing, describe } = await getCheck(primitive);
    for (const message of describe(primitive).filter(text => !known.includes(text)))
      findings.push(
        isMissing && isActive
          ? createFinding('broken-agent', {
              object,
              message: `${object} is running, and stays down: ${message}`,
            })
          : createFinding('doubtful-setting', { object, message }),
      );
  }
  return findings;
}

interface Check {
  /** The host lacks the agent or the unit. */
  readonly isMissing?: true;
  readonly describe: (primitive: Primitive) => readonly string[];
}

const NO_CHECK: Check = { describe: () => [] };

async function createCheck(agents: Agents, name: string): Promise<Check> {
  if (name.startsWith('systemd:')) {
    // Generators of systemd create more units, and a template has many instances.
    const isKnown =
      /[.@]/.test(name.replace(/\.service$/, '')) ||
      (await agents.listUnits()).includes(name.replace(/\.service$/, ''));
    return isKnown
      ? NO_CHECK
      : { isMissing: true, describe: () => [`this host has no unit file for ${name}`] };
  }
  if (!/^(?:ocf|stonith):/.test(name)) return NO_CHECK;
  // Any other name could be the path of a program.
  if (!(await agents.list()).includes(name)) {
    const hint = suggestName(name, await agents.list());
    const message = `agent ${name} is not installed on this host${hint === undefined ? '' : `; ${hint}`}`;
    return { isMissing: true, describe: () => [message] };
  }
  const metadata = parseXml((await agents.readMetadata(name)) ?? '');
  if (!metadata.ok) return { describe: () => [`agent ${name} prints no valid metadata`] };
  return {
    describe: primitive => findMetadataProblems(primitive, metadata.root).map(({ message }) => message),
  };
}
