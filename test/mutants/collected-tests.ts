/** Takes the place of `node:test` in the loaded test files, so that each test can run many times. */

export const collected: { readonly title: string; readonly body: () => unknown }[] = [];

/** Of the context, a test can use only `after`. */
export function test(
  title: string,
  body: (context: { after: (hook: () => unknown) => void }) => unknown,
): void {
  const run = async (): Promise<void> => {
    const hooks: (() => unknown)[] = [];
    try {
      await body({ after: hook => void hooks.push(hook) });
    } finally {
      for (const hook of hooks) await hook();
    }
  };
  collected.push({ title, body: run });
}
