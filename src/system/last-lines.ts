/** The end of a program's output, on one line. It usually has the cause of a failure. */
export const getLastLines = (text: string): string =>
  text
    .trim()
    .split(/\s*[\r\n]\s*/)
    .slice(-2)
    .join('; ');
