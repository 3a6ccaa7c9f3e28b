/** Takes the place of `node:test` in the loaded test files, so that each test can run many times. */
import type { TestContext } from 'node:test';

export const collected: { readonly title: string; readonly body: () => unknown }[] = [];

type Body = (context: {
  readonly after: (hook: () => unknown) => void;
  readonly mock: TestContext['mock'];
  readonly test: (title: string, body: Body) => Promise<void>;
}) => unknown;

/** An import of `node:test` would lead to this file. */
const MockTracker = process.getBuiltinModule('node:test').mock.constructor as new () => TestContext['mock'];

async function run(body: Body): Promise<void> {
  const hooks: (() => unknown)[] = [];
  const mock = new MockTracker();
  try {
    await body({ after: hook => void hooks.push(hook), mock, test: (_, part) => run(part) });
  } finally {
    for (const hook of hooks) await hook();
    mock.reset();
  }
}

export function test(title: string, body: Body): void {
  collected.push({ title, body: () => run(body) });
}
