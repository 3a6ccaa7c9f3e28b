/**
 * The commands with the names of Pacemaker's other daemons. Shells call them for the version and for the descriptions of the
 * options. They start nothing: here, these daemons are parts of `pacemakerd`.
 */
import { BUILD, PACEMAKER_VERSION } from '../../core/model/version.ts';
import { type DAEMON_OPTIONS, daemonMetadataElement } from '../../core/report/options/option-metadata.ts';
import { formatXml } from '../../core/xml/format.ts';
import { defineCommand, type OptionDefinitions, UsageError } from './command-line.ts';
import { COMMON_OPTIONS, OUTPUT_GROUP, type Tool } from './tool.ts';

export const NOT_SUPPORTED = 'Not supported, because this daemon does not run alone';

/** Options of Pacemaker's daemons for tests. Their help text is searched for them. */
export const STAND_ALONE_OPTIONS = {
  'stand-alone': { short: 's', takes: 'nothing', help: NOT_SUPPORTED },
} as const satisfies OptionDefinitions;

type DaemonOptions = typeof COMMON_OPTIONS & OptionDefinitions;

export function createDaemonCommand(
  daemon: 'pacemaker-attrd' | keyof typeof DAEMON_OPTIONS,
  { summary, options = {} }: { readonly summary: string; readonly options?: OptionDefinitions },
): Tool<DaemonOptions> {
  const hasMetadata = daemon !== 'pacemaker-attrd';
  return {
    definition: defineCommand<DaemonOptions>({
      name: daemon,
      summary: `${daemon} - ${summary}, a part of pacemakerd`,
      operands: hasMetadata ? 'metadata|version' : 'version',
      groups: OUTPUT_GROUP,
      options: { ...COMMON_OPTIONS, ...options },
      notes: `This command starts no daemon. ${hasMetadata ? 'metadata: describe the options. ' : ''}version: show the version.`,
    }),
    formats: ['text', 'xml'],
    perform: ({ operands: [operand] }, report) => {
      if (operand === 'version') report.raw(`CRM Version: ${PACEMAKER_VERSION} (${BUILD})\n`);
      else if (operand === 'metadata' && hasMetadata)
        report.raw(formatXml(daemonMetadataElement(daemon), { pretty: true }));
      else {
        throw new UsageError(
          `${daemon} is a part of pacemakerd and does not run alone. To start the cluster: systemctl start pacemaker`,
        );
      }
      return 'ok';
    },
  };
}
