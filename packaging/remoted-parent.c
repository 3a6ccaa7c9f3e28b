/*
 * /usr/sbin/pacemaker-remoted. Usually it only executes the daemon. In two cases it stays as the daemon's parent, passes
 * signals on, and ends with it:
 *
 * - As process 1 of a container, because Node.js does not collect the orphans that agents leave behind.
 * - With sbd, which resets the host unless a process runs this very file.
 *
 * file-list.ts defines DAEMON_PATH.
 */
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

enum { EXIT_OS_ERROR = 71, EXIT_NOT_INSTALLED = 72, EXIT_BY_SIGNAL = 128 };

static int execute_daemon(char **arguments) {
  execv(DAEMON_PATH, arguments);
  perror(DAEMON_PATH);
  return EXIT_NOT_INSTALLED;
}

/* systemd starts both units at the same time. */
static bool uses_sbd(void) {
  return access("/run/sbd.pid", F_OK) == 0 ||
         access("/etc/systemd/system/pacemaker_remote.service.requires/sbd_remote.service", F_OK) == 0;
}

static int wait_for_daemon(pid_t daemon, const sigset_t *signals) {
  for (;;) {
    int number = sigwaitinfo(signals, NULL);
    if (number == SIGTERM || number == SIGINT) kill(daemon, number);
    int status;
    for (pid_t child; (child = waitpid(-1, &status, WNOHANG)) > 0;) {
      if (child == daemon) return WIFEXITED(status) ? WEXITSTATUS(status) : EXIT_BY_SIGNAL + WTERMSIG(status);
    }
  }
}

int main(int count, char **arguments) {
  (void)count;
  const char *mode = getenv("PCMK_remote_pid1");
  bool is_init = getpid() == 1 || (mode != NULL && strcmp(mode, "full") == 0);
  if (!is_init && !uses_sbd()) return execute_daemon(arguments);
  if (is_init) setenv("PCMK_remote_pid1", "vars", 1);
  else setenv("PCMK_remote_watched", "yes", 1);

  /* They end no daemon: see scripts/daemon-signals.cjs. */
  const int ignored[] = {SIGUSR1, SIGUSR2, SIGTRAP, SIGHUP, SIGPIPE, 0};
  for (const int *number = ignored; *number; number++) signal(*number, SIG_IGN);

  sigset_t signals, previous;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  sigaddset(&signals, SIGINT);
  sigaddset(&signals, SIGCHLD);
  sigprocmask(SIG_BLOCK, &signals, &previous);
  pid_t parent = getpid();
  pid_t daemon = fork();
  if (daemon < 0) {
    perror("pacemaker-remoted: fork");
    return EXIT_OS_ERROR;
  }
  if (daemon > 0) return wait_for_daemon(daemon, &signals);
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) return EXIT_OS_ERROR;
  sigprocmask(SIG_SETMASK, &previous, NULL);
  return execute_daemon(arguments);
}
