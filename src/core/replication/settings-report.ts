/** The effect of the settings on a copy. */
export interface SettingsReport {
  /** Identifies the settings of the CIB that this report is about. */
  readonly digest: string;
  /** The copy has kept its former file for this reason. */
  readonly refusal?: string | undefined;
  /** Absent until a running server has been asked. */
  readonly effect?:
    | {
        readonly awaitsRestart: readonly string[];
        /** The limits, such as `max_connections`, whose lower value no start by the agent takes. */
        readonly lowered?: readonly string[];
        /** The files that give these settings another value. */
        readonly overridden: Readonly<Record<string, string>>;
        /** The running server rejects these values, as one for a library that it has loaded. */
        readonly rejected?: readonly string[];
        /** The settings with whose present value no server has started. */
        readonly untried?: readonly string[];
        /** Their last values with which a server has started; `null` for none. A secret or an unknown one is missing. */
        readonly lastTried?: Readonly<Record<string, string | null>>;
      }
    | undefined;
}
