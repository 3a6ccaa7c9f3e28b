/** Formats events and effects of the cluster layer for the history of a simulation. */
import type { ProcessFrame } from '../../core/cluster/process-frames.ts';
import type { Effect, Event } from '../../core/cluster/process-group-state.ts';

/** Returns undefined for messages of the daemons, which are logged by these. */
export function describeLayerEvent(event: Event<unknown>): string | undefined {
  switch (event.kind) {
    case 'frame':
      return describeFrame(event.frame, ` from ${event.from}`);
    case 'processes': {
      const joined = event.joined.length === 0 ? '' : `, joined: ${event.joined.join(' ')}`;
      return `processes ${event.present.join(' ')}${joined}${event.ringChanged ? ', ring changed' : ''}`;
    }
    case 'ring':
      return `ring ${event.ring}: ${event.members.map(({ name }) => name).join(' ')}`;
    case 'quorum':
      return `quorum ${event.quorate} in ring ${event.ring}`;
    case 'connected':
      return `connected as ${event.self}`;
    case 'disconnected':
    case 'reconfigured':
      return event.kind;
    case 'send':
    case 'tick':
      return undefined;
  }
}

export function describeLayerEffect(effect: Effect<unknown>): string | undefined {
  switch (effect.kind) {
    case 'transmit':
      return describeFrame(effect.frame, '');
    case 'log':
      return `log ${effect.level}: ${effect.text}`;
    default:
      return undefined;
  }
}

function describeFrame(frame: ProcessFrame<unknown>, from: string): string | undefined {
  switch (frame.kind) {
    case 'greeting': {
      const { incarnation, number, ring, quorate, previous } = frame;
      return `greeting ${incarnation}.${number}${from}, ring ${ring}${quorate ? ' quorate' : ''}, previous ${previous}`;
    }
    case 'exclude':
      return `exclude ${frame.process}${from}`;
    case 'payload':
    case 'farewell':
    case 'alive':
      return undefined;
  }
}
