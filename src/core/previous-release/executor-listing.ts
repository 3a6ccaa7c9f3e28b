/** The executor's reply `listed`, for a `pacemakerd` of 0.8.0, and for the executor of 0.8.0 that takes over when a host goes back. */

interface Connection {
  readonly daemon?: { readonly supportsOptions?: true };
}

/** Without them, the URL checks on a remote node end at the takeover. */
const DAEMON_FLAGS = { verifiesStops: true, checksUrls: true, takesCheckSettings: true, runsTasks: true };

const addDaemonFlags = (connection: Connection): Connection =>
  connection.daemon?.supportsOptions
    ? { ...connection, daemon: { ...connection.daemon, ...DAEMON_FLAGS } }
    : connection;

/** Without `runsTasks`, that `pacemakerd` refuses each request for a log. */
export const addListingFlags = (listing: { readonly connections: readonly Connection[] }): object => ({
  ...listing,
  runsTasks: true,
  connections: listing.connections.map(addDaemonFlags),
});
