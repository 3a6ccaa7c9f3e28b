/** Loaded by `node --import`: takes the rule that `REMOVED_RULE` names away from the agent. */
import { join } from 'node:path';
import { replaceInSource } from '../support/replace-in-source.ts';
import { REMOVED_RULES } from './removed-rules.ts';

const { file, from, to } = REMOVED_RULES[process.env.REMOVED_RULE];
replaceInSource(join(import.meta.dirname, '../../src', file), from, to);
