import { type TestContext, test } from 'node:test';
import { waitUntil } from '../lab/hosts.ts';
import { findObstacle, Guests } from './guests.ts';

const MINUTE_MS = 60_000;

/** Declares a test in new guests. After a failure, it prints their logs. */
export function testInGuests(
  title: string,
  count: number,
  body: (context: TestContext, guests: Guests) => Promise<void>,
): void {
  test(title, { skip: findObstacle() ?? false, timeout: 60 * MINUTE_MS }, async context => {
    const guests = await Guests.start(count);
    try {
      await body(context, guests);
    } catch (error) {
      const log = 'tail -n 40 /var/log/pacemaker/pacemaker.log; crm_mon -1rf';
      for (const name of guests.names)
        context.diagnostic(await guests.execute(name, log).catch(failure => String(failure)));
      throw error;
    } finally {
      await guests.stop();
    }
  });
}

/** Repeats a request until it succeeds. */
export const waitForAnswer = (description: string, ask: () => Promise<unknown>): Promise<void> => {
  const isAnswered = (): Promise<boolean> =>
    ask().then(
      () => true,
      () => false,
    );
  return waitUntil(description, isAnswered, 10 * MINUTE_MS);
};
