/** A lab host loses no unflushed write in a power cut, so a test must look at the calls. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import type { TestContext } from 'node:test';

/** Replaces each form of `fsync` until the end of the test. `flush` gets the status of the file, and may throw. */
export async function interceptFlushes(context: TestContext, flush: (file: fs.Stats) => void): Promise<void> {
  const handle = await fs.promises.open(import.meta.filename);
  await handle.close();
  const flushSync = (descriptor: number): void => flush(fs.fstatSync(descriptor));
  const flushLater = async (descriptor: number): Promise<void> => {
    await new Promise(setImmediate);
    flushSync(descriptor);
  };
  context.mock.method(fs, 'fsyncSync', flushSync);
  context.mock.method(fs, 'fsync', (descriptor, done) => flushLater(descriptor).then(() => done(null), done));
  context.mock.method(Object.getPrototypeOf(handle), 'sync', function () {
    return flushLater(this.fd);
  });
  syncBuiltinESMExports();
  context.after(() => {
    context.mock.restoreAll();
    syncBuiltinESMExports();
  });
}
