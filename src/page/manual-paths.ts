/** The places of the manual among the files of the page. They mirror the repository, so that the relative links of a document stay valid. */

/** `file` is relative to the root of the repository. Each text file becomes a page. */
export const getPagePath = (file: string): string => `manual/${file.replace(/\.md$/, '')}.html`;

/** `page` is relative to docs/, and can name a section: `operating/fencing.md#devices`. */
export const getManualAddress = (page: string): string =>
  page.replace(/^[^#]*/, path => getPagePath(`docs/${path}`));
