import { defineCommand } from '../shared/command-line.ts';
import { COMMON_OPTIONS, OUTPUT_GROUP } from '../shared/tool.ts';

function option(group: string, short: string, help: string) {
  return { short, takes: 'nothing', group, help } as const;
}

export const definition = defineCommand({
  name: 'crm_ticket',
  summary: 'crm_ticket - show and change the tickets of this cluster site',
  groups: {
    ...OUTPUT_GROUP,
    queries: { title: 'Queries', helpTopic: 'queries' },
    commands: { title: 'Commands', helpTopic: 'command options' },
    advanced: { title: 'Advanced Options', helpTopic: 'advanced options' },
    additional: { title: 'Additional Options', helpTopic: 'additional options' },
    deprecated: { title: 'Deprecated Options', helpTopic: 'deprecated options' },
  },
  options: {
    ...COMMON_OPTIONS,
    info: option('queries', 'l', 'Print the state of the tickets'),
    details: option('queries', 'L', 'Print the state of the tickets with all attributes'),
    raw: option('queries', 'w', 'Print the ids of the tickets'),
    'query-xml': option('queries', 'q', 'Print the state of the tickets as in the CIB'),
    constraints: option('queries', 'c', 'Print the rsc_ticket constraints'),
    grant: option('commands', 'g', 'Grant the ticket to this site (requires --force)'),
    revoke: option('commands', 'r', 'Revoke the ticket from this site (requires --force)'),
    standby: option(
      'commands',
      's',
      'Make the ticket standby: its resources are stopped or demoted without the loss-policy',
    ),
    activate: option('commands', 'a', 'End the standby of the ticket'),
    'get-attr': {
      short: 'G',
      takes: 'value',
      valueName: 'ATTRIBUTE',
      group: 'advanced',
      help: 'Print this attribute of the ticket',
    },
    'set-attr': {
      short: 'S',
      takes: 'values',
      valueName: 'ATTRIBUTE',
      group: 'advanced',
      help: 'Set this attribute of the ticket to the value of --attr-value (both can be repeated)',
    },
    'delete-attr': {
      short: 'D',
      takes: 'values',
      valueName: 'ATTRIBUTE',
      group: 'advanced',
      help: 'Delete this attribute of the ticket (can be repeated)',
    },
    cleanup: option('advanced', 'C', 'Delete the whole state of the ticket at this site'),
    'attr-value': {
      short: 'v',
      takes: 'values',
      group: 'additional',
      help: 'Value for --set-attr',
    },
    default: {
      short: 'd',
      takes: 'value',
      group: 'additional',
      help: 'Value that --get-attr prints if the ticket does not have the attribute',
    },
    force: option('additional', 'f', 'Confirm a change that can start or stop resources'),
    ticket: { short: 't', takes: 'value', valueName: 'ID', group: 'additional', help: 'Id of the ticket' },
    'xml-file': { short: 'x', takes: 'value', help: 'File with the CIB for --info', hidden: true },
    'set-name': { short: 'n', takes: 'value', valueName: 'ID', group: 'deprecated', help: 'Ignored' },
    nvpair: { short: 'i', takes: 'value', valueName: 'ID', group: 'deprecated', help: 'Ignored' },
    quiet: option('deprecated', 'Q', 'Ignored'),
  },
  notes: `Examples:

  crm_ticket --info                               Show all tickets
  crm_ticket --ticket ticketA --constraints       Show what depends on a ticket
  crm_ticket --ticket ticketA --grant --force     Grant a ticket to this site
  crm_ticket --ticket ticketA --standby           Stop the resources of a ticket gracefully
  crm_ticket --ticket ticketA --get-attr granted  Show one attribute
  crm_ticket --ticket ticketA --cleanup           Delete the state of a revoked ticket`,
});
