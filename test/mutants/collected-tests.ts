/** Takes the place of `node:test` in the loaded test files, so that each test can run many times. */

export const collected: { readonly title: string; readonly body: () => unknown }[] = [];

export function test(title: string, body: () => unknown): void {
  collected.push({ title, body });
}
