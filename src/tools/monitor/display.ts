/** Shows the cluster status until the user ends `crm_mon`. Updates the display at intervals and when something changes. */
import type { Duration } from '../../core/base/time.ts';
import type { ExitCode } from '../../core/model/exit-code.ts';
import { limitDelay } from '../../system/timers.ts';
import type { Screen } from './screen.ts';
import type { Snapshot, SnapshotSource } from './snapshot.ts';

export interface DisplayOptions {
  readonly connect: () => Promise<SnapshotSource | undefined>;
  /** Formats the complete display. There is no snapshot while the connection to the cluster is down. */
  readonly format: (snapshot: Snapshot | undefined) => string;
  /** Handles a key press. Returns whether to end the display. */
  readonly onKey: (key: string) => boolean;
  /** Maximum time between two updates. */
  readonly interval: Duration;
  readonly screen: Screen;
}

/** Delay between the first change and the update, so that several changes cause only one update. */
const CHANGE_DELAY_MS = 200;
const RECONNECT_DELAY_MS = 2000;

export function runDisplay(options: DisplayOptions): Promise<ExitCode> {
  return new Display(options).run();
}

class Display {
  readonly #options: DisplayOptions;
  #source: SnapshotSource | undefined;
  #snapshot: Snapshot | undefined;
  #intervalTimer: NodeJS.Timeout | undefined;
  #changeTimer: NodeJS.Timeout | undefined;
  #hasEnded = false;
  #end: (exit: ExitCode) => void = () => undefined;

  constructor(options: DisplayOptions) {
    this.#options = options;
  }

  run(): Promise<ExitCode> {
    const { screen, onKey } = this.#options;
    const exit = new Promise<ExitCode>(resolve => {
      this.#end = resolve;
    });
    screen.onKey(key => {
      if (onKey(key)) this.#stop();
      else this.#draw();
    });
    process.once('SIGTERM', () => this.#stop());
    process.once('SIGINT', () => this.#stop());
    void this.#update();
    return exit;
  }

  #stop(): void {
    this.#hasEnded = true;
    clearTimeout(this.#intervalTimer);
    clearTimeout(this.#changeTimer);
    this.#source?.close();
    this.#options.screen.close();
    this.#end('ok');
  }

  async #update(): Promise<void> {
    clearTimeout(this.#intervalTimer);
    clearTimeout(this.#changeTimer);
    this.#changeTimer = undefined;
    this.#source ??= await this.#connect();
    this.#snapshot = await this.#source?.read();
    if (this.#hasEnded) return;
    this.#draw();
    const delay = this.#source === undefined ? RECONNECT_DELAY_MS : this.#options.interval;
    // Another update can have ended meanwhile.
    clearTimeout(this.#intervalTimer);
    this.#intervalTimer = setTimeout(() => void this.#update(), limitDelay(delay));
  }

  async #connect(): Promise<SnapshotSource | undefined> {
    const source = await this.#options.connect();
    source?.onChange(() => {
      this.#changeTimer ??= setTimeout(() => void this.#update(), CHANGE_DELAY_MS);
    });
    source?.onClose(() => {
      if (this.#source !== source || this.#hasEnded) return;
      this.#source = undefined;
      void this.#update();
    });
    return source;
  }

  #draw(): void {
    this.#options.screen.draw(this.#options.format(this.#snapshot));
  }
}
