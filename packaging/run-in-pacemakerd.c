/*
 * Runs a command in pacemakerd, because most commands take less time than the start of any interpreter. In a package, the
 * commands that are called often are links to this program. If pacemakerd does not run the command, `launch` in the same
 * folder starts Node.js for it. src/host/ipc/command-listener.ts describes the protocol. command-client.ts compiles
 * this file, and defines SOCKET_PATH, PROTOCOL_VERSION, UNKNOWN_OUTCOME and REPETITION_VARIABLE.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

enum { EXIT_NOT_INSTALLED = 72, EXIT_IO_ERROR = 74, EXIT_DISCONNECTED = 102, EXIT_TIMEOUT = 124, EXIT_CLOSED_PIPE = 141 };
enum { TIMEOUT_SECONDS = 600, BRIEF_WAIT_MICROSECONDS = 200000 };
/* Linux follows no more links. */
enum { MAX_LINKS = 40 };
/* The longest file that is sent to pacemakerd, and the longest that a tool reads. */
enum { MAX_SENT_BYTES = 2 << 20, MAX_INPUT_BYTES = 128 << 20 };

/* Each of them selects another CIB, user or schema than that of this host's pacemakerd. */
static const char *const CIB_VARIABLES[] = {
    "CIB_file", "CIB_shadow", "CIB_port", "CIB_user", "PCMK_node_folder", "PCMK_schema_directory", NULL};
/* pacemaker-execd sets them for agents. */
static const char *const AGENT_VARIABLES[] = {
    "OCF_RESKEY_CRM_meta_on_node", "OCF_RESKEY_CRM_meta_container_attribute_target",
    "OCF_RESKEY_CRM_meta_physical_host", "OCF_RESOURCE_INSTANCE", "OCF_ROOT", NULL};

static const char QUERIED[] = "started\nrepeat ", WRITTEN[] = "started\nwritten 0\n", ONCE[] = "once ";

static const char *command;

/* Sets errno if it fails. */
static bool write_all(int file, const char *bytes, size_t length) {
  while (length > 0) {
    ssize_t count = write(file, bytes, length);
    if (count >= 0) {
      bytes += count;
      length -= count;
    } else if (errno == EAGAIN) {
      poll(&(struct pollfd){.fd = file, .events = POLLOUT}, 1, -1);
    } else {
      return false;
    }
  }
  return true;
}

/* A failed write has the effect that it has for a tool in Node.js: see src/system/write-fully.ts. */
static void print_text(int file, const char *text, size_t length) {
  bool is_closed = fcntl(file, F_GETFD) < 0;
  if (is_closed || write_all(file, text, length)) return;

  /* EPIPE: the reader has closed the pipe, as in `crm_mon -1 | head`. */
  exit(errno == EPIPE ? EXIT_CLOSED_PIPE : EXIT_IO_ERROR);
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

static bool starts_with(const char *text, const char *prefix) { return strncmp(text, prefix, strlen(prefix)) == 0; }

static bool is_command(const char *name) { return strcmp(command, name) == 0; }

/* Returns the descriptor of a pipe in CIB_file, as the agents galera and redis pass it to crm_mon, or -1. */
static int find_piped_cib(void) {
  const char *path = getenv("CIB_file");
  int file;
  char rest;
  struct stat status;
  if (!is_command("crm_mon") || !path || sscanf(path, "/dev/fd/%4d%c", &file, &rest) != 1) return -1;
  return file > STDERR_FILENO && fstat(file, &status) == 0 && S_ISFIFO(status.st_mode) ? file : -1;
}

/* The calls of crm_mon in agents. */
static bool is_xml_status_query(char **arguments) {
  bool is_xml = false;
  for (char **word = arguments; *word; word++) {
    if (strcmp(*word, "--as-xml") == 0 || strcmp(*word, "--output-as=xml") == 0) is_xml = true;
    else if (**word == '-' && strspn(*word + 1, "1rX") == strlen(*word + 1)) is_xml = is_xml || strchr(*word, 'X');
    else if (strcmp(*word, "--one-shot") != 0 && strcmp(*word, "--inactive") != 0) return false;
  }
  return is_xml;
}

/*
 * People type these commands when something hangs, and some calls need no daemon: they read a file or print the help. pacemakerd
 * runs only their queries, so a process can safely take over. Agents wait longer: a busy host must not start more processes.
 */
static bool waits_briefly(char **arguments) {
  if (is_command("crm_mon")) return !is_xml_status_query(arguments);
  return is_command("crmadmin") || is_command("stonith_admin");
}

static bool uses_other_cib(int piped_cib) {
  for (const char *const *name = CIB_VARIABLES; *name; name++) {
    const char *value = getenv(*name);
    if (piped_cib >= 0 && strcmp(*name, "CIB_file") == 0) continue;
    if (value && *value) return true;
  }
  return false;
}

/* A pacemakerd that hangs or restarts cannot keep the caller's --timeout. A false match only costs the start of Node.js. */
static bool may_have_timeout(char **arguments) {
  char letter = 0;
  if (is_command("cibadmin") || is_command("crmadmin") || is_command("stonith_admin")) letter = 't';
  if (is_command("crm_resource")) letter = 'T';

  for (char **word = arguments; letter && *word; word++) {
    if (starts_with(*word, "--") ? starts_with(*word, "--t") : starts_with(*word, "-") && strchr(*word, letter)) return true;
  }
  return false;
}

/* Returns -1 if pacemakerd does not run. */
static int connect_to_daemon(bool is_brief) {
  const struct sockaddr_un address = {AF_UNIX, SOCKET_PATH};
  int first = socket(AF_UNIX, SOCK_STREAM, 0);
  /* The socket must not take the place of a standard stream that the caller has closed. */
  int connection = fcntl(first, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
  close(first);

  if (is_brief) {
    const struct timeval limit = {.tv_usec = BRIEF_WAIT_MICROSECONDS};
    /* The limit for sending also ends a connect() that waits in the full queue of a frozen daemon. */
    setsockopt(connection, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
    setsockopt(connection, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
  }
  return connect(connection, (const struct sockaddr *)&address, sizeof address) == 0 ? connection : -1;
}

/* A pipe can be read only once. A copy in memory takes its place, in case that pacemakerd does not run the command. */
static bool replace_pipe(int file) {
  int copy = memfd_create("cib", MFD_CLOEXEC);
  if (copy < 0) return false;
  char buffer[65536];
  for (ssize_t count, total = 0; total <= MAX_INPUT_BYTES && (count = read(file, buffer, sizeof buffer)) > 0; total += count)
    write_all(copy, buffer, count);
  return dup2(copy, file) == file && close(copy) == 0;
}

/* Adds the content of a file as a variable, which is empty if the file is missing. Fails if it is too long, or no text. */
static bool add_file(FILE *text, const char *name, int file) {
  char buffer[65536];
  fprintf(text, "%c%s=", 0, name);
  for (ssize_t count, total = 0; (count = pread(file, buffer, sizeof buffer, total)) > 0; total += count) {
    if (total + count > MAX_SENT_BYTES || memchr(buffer, 0, count)) return false;
    fwrite(buffer, 1, count, text);
  }
  return true;
}

static bool add_output_grammar(FILE *text, char **arguments) {
  bool is_needed = is_command("crm_mon");
  for (char **word = arguments; *word; word++) is_needed = is_needed || starts_with(*word, "--output-a");
  if (!is_needed) return true;
  int file = open("/usr/share/pacemaker/api/api-result.rng", O_RDONLY);
  bool is_added = add_file(text, "output_grammar", file);
  close(file);
  return is_added;
}

static void add_time_zone(FILE *text) {
  time_t now = time(NULL);
  const struct tm *local = localtime(&now);
  if (local) fprintf(text, "%czone_offset=%ld", 0, local->tm_gmtoff / 60);
  if (getenv("TZ")) fprintf(text, "%cTZ=%s", 0, getenv("TZ"));
}

static bool send_request(int connection, int count, char **arguments, int piped_cib) {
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
  bool prints_times = is_command("crm_mon") || is_command("crm_resource") || is_command("crmadmin") || is_command("stonith_admin");
  if (prints_times) add_time_zone(text);
  if (piped_cib >= 0 && !(replace_pipe(piped_cib) && add_file(text, "piped_cib", piped_cib))) return false;
  if (!add_output_grammar(text, arguments) || fclose(text) != 0) return false;
  for (ssize_t sent; length > 0; length -= sent, request += sent) {
    sent = send(connection, request, length, MSG_NOSIGNAL);
    if (sent < 0) return false;
  }
  return shutdown(connection, SHUT_WR) == 0;
}

/* Walks over the parts of the reply. Returns the exit status of the command, or -1 if the reply ends before it. */
static int read_parts(const char *part, const char *end, bool is_printing) {
  for (const char *text; (text = memchr(part, '\n', end - part));) {
    const char *space = memchr(part, ' ', text++ - part);
    size_t number = space ? strtoul(space, NULL, 10) : 0;
    if (starts_with(part, "exit ")) return (int)number;
    if (number > (size_t)(end - text)) break;
    if (is_printing) print_text(starts_with(part, "error ") ? STDERR_FILENO : STDOUT_FILENO, text, number);
    part = text + number;
  }
  return -1;
}

/* Prints nothing before the reply is whole. Returns the exit status, or -1 if the command has to run in a process of its own. */
static int print_reply(int connection) {
  char *reply, buffer[65536];
  size_t length;
  FILE *text = open_memstream(&reply, &length);
  for (ssize_t count; text && (count = read(connection, buffer, sizeof buffer)) > 0;) fwrite(buffer, 1, count, text);
  if (!text || ferror(text) || fclose(text) != 0) fail(strerror(ENOMEM), EXIT_FAILURE);

  if (read_parts(reply, reply + length, false) >= 0) {
    /* A pager can take any time to read the output. */
    alarm(0);
    signal(SIGPIPE, SIG_IGN);
    return read_parts(reply, reply + length, true);
  }

  if (length == 0 || starts_with(reply, QUERIED)) return -1;
  bool is_repeatable = starts_with(reply, WRITTEN) && !starts_with(reply + strlen(WRITTEN), ONCE);
  if (is_repeatable && setenv(REPETITION_VARIABLE, "1", true) == 0) return -1;
  fail("Transport endpoint is not connected (" UNKNOWN_OUTCOME ")", EXIT_DISCONNECTED);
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

/* An administrator's link can have any name, as in a folder of plug-ins. The last link on the way to this program names the command. */
static const char *find_command(const char *program) {
  static char last_link[PATH_MAX];
  char path[PATH_MAX], target[PATH_MAX];
  snprintf(path, sizeof path, "%s", program);
  strcpy(last_link, path);

  for (int depth = 0; depth < MAX_LINKS; depth++) {
    ssize_t length = readlink(path, target, sizeof target - 1);
    if (length < 0) break;
    target[length] = 0;
    strcpy(last_link, path);

    /* A relative target begins in the folder of its link. */
    size_t folder_length = target[0] == '/' ? 0 : (size_t)(basename(path) - path);
    if (folder_length + length >= sizeof path) break;
    strcpy(path + folder_length, target);
  }
  return basename(last_link);
}

int main(int argc, char **argv) {
  /* argv[0] has no folder if the command was found in PATH. */
  const char *program = (const char *)getauxval(AT_EXECFN);
  command = find_command(program);
  signal(SIGALRM, handle_timeout);
  alarm(TIMEOUT_SECONDS);

  bool is_brief = waits_briefly(argv + 1);
  int piped_cib = is_brief ? -1 : find_piped_cib();
  bool needs_process = uses_other_cib(piped_cib) || may_have_timeout(argv + 1);
  int connection = needs_process ? -1 : connect_to_daemon(is_brief);
  int status = connection >= 0 && send_request(connection, argc - 1, argv + 1, piped_cib) ? print_reply(connection) : -1;
  if (status >= 0) return status;

  alarm(0);
  start_launcher(program, argc - 1, argv + 1);
}
