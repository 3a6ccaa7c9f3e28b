/** The program behind the agent `ocf:pacemaker:Redis`. */
import { performCommand, reportResult, toProblem } from '../agents/action.ts';
import { REDIS_AGENT } from '../databases/redis/agent/agent.ts';

void performCommand(REDIS_AGENT, process.argv[2] ?? '', process.env)
  .catch(toProblem)
  .then(result => process.exit(reportResult(result)));
