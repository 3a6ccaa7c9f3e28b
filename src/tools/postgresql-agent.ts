/** The program behind the agent `ocf:pacemaker:PostgreSQL`. */
import { runAgent } from '../postgresql/agent.ts';

void runAgent(process.argv[2] ?? '', process.env).then(status => process.exit(status));
