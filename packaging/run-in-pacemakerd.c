/*
 * Runs a command in pacemakerd, because most commands take less time than the start of any interpreter. In a package, the
 * commands that agents call often are links to this program. If pacemakerd does not run the command, `launch` in the same
 * folder starts Node.js for it. src/host/ipc/command-listener.ts describes the protocol. command-client.ts compiles
 * this file, and defines SOCKET_PATH and PROTOCOL_VERSION.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

enum { EXIT_NOT_INSTALLED = 72, EXIT_DISCONNECTED = 102, EXIT_TIMEOUT = 124 };
enum { TIMEOUT_SECONDS = 600 };

/* Each of them selects another CIB, user or schema than that of this host's pacemakerd. */
static const char *const CIB_VARIABLES[] = {
    "CIB_file", "CIB_shadow", "CIB_port", "CIB_user", "PCMK_node_folder", "PCMK_schema_directory", NULL};
/* pacemaker-execd sets them for agents. */
static const char *const AGENT_VARIABLES[] = {
    "OCF_RESKEY_CRM_meta_on_node", "OCF_RESKEY_CRM_meta_container_attribute_target",
    "OCF_RESKEY_CRM_meta_physical_host", "OCF_RESOURCE_INSTANCE", "OCF_ROOT", NULL};

static const char *command;

static void write_all(int file, const char *bytes, size_t length) {
  for (ssize_t count; length > 0 && (count = write(file, bytes, length)) > 0; length -= count) bytes += count;
}

/* Also called by a signal handler, so it cannot use stdio. */
static _Noreturn void fail(const char *reason, int status) {
  const char *parts[] = {command, ": Error performing operation: ", reason, "\n", NULL};
  for (const char **part = parts; *part; part++) write_all(STDERR_FILENO, *part, strlen(*part));
  _exit(status);
}

static void handle_timeout(int signal_number) {
  (void)signal_number;
  fail("Timer expired", EXIT_TIMEOUT);
}

static bool uses_other_cib(void) {
  for (const char *const *name = CIB_VARIABLES; *name; name++) {
    const char *value = getenv(*name);
    if (value && *value) return true;
  }
  return false;
}

/* Returns NULL if pacemakerd does not run. */
static FILE *connect_to_daemon(void) {
  const struct sockaddr_un address = {AF_UNIX, SOCKET_PATH};
  int first = socket(AF_UNIX, SOCK_STREAM, 0);
  /* The socket must not take the place of a standard stream that the caller has closed. */
  int connection = fcntl(first, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
  close(first);
  if (connect(connection, (const struct sockaddr *)&address, sizeof address) != 0) return NULL;
  return fdopen(connection, "r");
}

static bool send_request(int connection, int count, char **arguments) {
  char *request;
  size_t length;
  FILE *text = open_memstream(&request, &length);
  if (!text) return false;
  fprintf(text, "%s%c%d", command, 0, count);
  for (int i = 0; i < count; i++) fprintf(text, "%c%s", 0, arguments[i]);
  fprintf(text, "%cversion=%d", 0, PROTOCOL_VERSION);
  for (const char *const *name = AGENT_VARIABLES; *name; name++) {
    if (getenv(*name)) fprintf(text, "%c%s=%s", 0, *name, getenv(*name));
  }
  if (getenv("SUDO_USER")) fprintf(text, "%cSUDO_USER=%s", 0, getenv("SUDO_USER"));
  if (fclose(text) != 0) return false;
  for (ssize_t sent; length > 0; length -= sent, request += sent) {
    sent = send(connection, request, length, MSG_NOSIGNAL);
    if (sent < 0) return false;
  }
  return shutdown(connection, SHUT_WR) == 0;
}

static bool has_started(FILE *reply) {
  char line[16];
  return fgets(line, sizeof line, reply) && strcmp(line, "started\n") == 0;
}

static void copy_text(FILE *reply, int file, size_t length) {
  char buffer[65536];
  for (size_t count; (count = fread(buffer, 1, length < sizeof buffer ? length : sizeof buffer, reply)); length -= count)
    write_all(file, buffer, count);
}

/* Returns the exit status of the command. */
static int print_output(FILE *reply) {
  char line[64], kind[8];
  size_t number;
  while (fgets(line, sizeof line, reply) && sscanf(line, "%7s %zu", kind, &number) == 2) {
    if (strcmp(kind, "exit") == 0) return (int)number;
    copy_text(reply, strcmp(kind, "error") == 0 ? STDERR_FILENO : STDOUT_FILENO, number);
  }
  fail("Transport endpoint is not connected", EXIT_DISCONNECTED);
}

/* Replaces this process by `launch COMMAND ARGUMENT...`. */
static _Noreturn void start_launcher(const char *program, int count, char **arguments) {
  char launcher[PATH_MAX + sizeof "/launch"];
  char **words = calloc(count + 3, sizeof *words);
  if (words && realpath(program, launcher)) {
    strcpy(strrchr(launcher, '/'), "/launch");
    words[0] = launcher;
    words[1] = (char *)command;
    memcpy(words + 2, arguments, count * sizeof *words);
    execv(launcher, words);
  }
  fprintf(stderr, "%s: cannot start the program `launch`: %s. Install the package again\n", command, strerror(errno));
  exit(EXIT_NOT_INSTALLED);
}

int main(int argc, char **argv) {
  /* argv[0] has no folder if the command was found in PATH. */
  const char *program = (const char *)getauxval(AT_EXECFN);
  const char *slash = strrchr(program, '/');
  command = slash ? slash + 1 : program;
  signal(SIGALRM, handle_timeout);
  alarm(TIMEOUT_SECONDS);
  FILE *reply = uses_other_cib() ? NULL : connect_to_daemon();
  if (reply && send_request(fileno(reply), argc - 1, argv + 1) && has_started(reply)) return print_output(reply);
  alarm(0);
  start_launcher(program, argc - 1, argv + 1);
}
