/**
 * The globals that Node.js and browsers both have, as far as `core` uses them. Only tsconfig.core.json reads this file: it has
 * the types of neither, so that `core` cannot use a clock or a socket.
 */

declare class TextEncoder {
  encode(text: string): Uint8Array;
}

declare class TextDecoder {
  constructor(encoding?: string, options?: { readonly fatal: boolean });
  decode(bytes: Uint8Array): string;
}

declare class URL {
  static canParse(url: string): boolean;
  constructor(url: string);
  readonly hostname: string;
}
