/** Simulated hosts for procedures, with a service that dies after a good start. */
import { ProcedureSite } from './procedure-site.ts';

export const define = (id: string, interval = '2s') =>
  `primitive ${id} ocf:pacemaker:Dummy op monitor interval=${interval}`;
export const ROLL = 'cluster roll patch';

/** `web` runs on b, and no failure moves it. */
export function createSite(statements = ''): ProcedureSite {
  const site = new ProcedureSite();
  site.cluster.configure(`${define('web')}; ${statements}`, ['web']);
  return site;
}

/** From now on, the service ends on a, this long after each start. */
export function breakService({ cluster }: ProcedureSite, id: string, lifeSeconds: number): void {
  let age = 0;
  const tick = (): void => {
    age = cluster.locate(id).includes('a') ? age + 1 : 0;
    if (age > lifeSeconds) cluster.world.truth.set(id, 'a', undefined);
    cluster.node('a').schedule(1000, tick);
  };
  tick();
}

export const listPatched = ({ log }: ProcedureSite) => log.filter(line => line.startsWith('command')).join();
