import { waitFor } from '../../client/procedure-runner.ts';
import { withRunContext } from '../cib/client.ts';
import { runTool } from '../cib/tool.ts';
import { readScript } from '../hosts/scripts/script-files.ts';
import { Session } from '../session/session.ts';

export async function printClusterStatus(session: Session): Promise<boolean> {
  const services = await session.io.runCommand({ script: readScript('cluster-services') });
  session.write(services.output);
  session.io.writeError(services.errors);
  session.writeLine('Nodes:');
  const isListed = await runTool(session, 'crm_node', ['--list']);
  session.write('Quorum: ');
  return (await runTool(session, 'crm_node', ['--quorum'])) && isListed;
}

export function waitForStartup(session: Session, seconds: number): Promise<boolean> {
  const ignoreText = () => undefined;
  const silentSession = new Session(
    { ...session.io, writeOutput: ignoreText, writeError: ignoreText },
    session.options,
  );
  return withRunContext(silentSession, async context => {
    const { facts: hasStarted } = await waitFor(context, {
      observe: () => runTool(silentSession, 'crm_node', ['--name']),
      findActivity: hasAnswered => (hasAnswered ? undefined : 'the start'),
      timeoutMs: seconds * 1000,
    });
    return hasStarted || session.error(`the cluster did not start on this node within ${seconds} s`);
  });
}
