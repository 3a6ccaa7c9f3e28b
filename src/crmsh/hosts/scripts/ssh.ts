/** The keys and the accounts with which the hosts reach each other. */

export const SSH_SCRIPTS = {
  'log-in': () => ({ script: 'true' }),
};
