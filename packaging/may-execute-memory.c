/*
 * Exits with 0 if this process may make its memory executable, and with 1 if not. V8 crashes at its start without that right,
 * unless bin/launch turns its compiler off.
 *
 * SELinux logs each attempt that it denies. So with the argument --quiet there is no attempt where SELinux might deny it.
 */
#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

/* A test defines other paths. */
#ifndef CONTEXT_FILE
#define CONTEXT_FILE "/proc/self/attr/current"
#define SELINUX_FOLDER "/sys/fs/selinux"
#endif

enum { TEXT_SIZE = 1024, PAGE_BYTES = 4096 };

/* Our module, or the policy for containers, grants the right to these domains. */
static const char *const GRANTED_DOMAINS[] = {"cluster_t", "pacemaker_t", "unconfined_execmem_t", "container_t", "spc_t", NULL};
/* These domains may query the policy. For others, the query itself could be logged as a denial. */
static const char *const UNCONFINED_DOMAINS[] = {
    "unconfined_t", "unconfined_service_t", "unconfined_cronjob_t", "sysadm_t", "init_t", "initrc_t", NULL};

static bool contains(const char *const *names, const char *name) {
  while (*names && strcmp(*names, name) != 0) names++;
  return *names != NULL;
}

/* Writes the request first, if there is one. After an error the text is empty. */
static char *read_text(const char *path, const char *request, char text[TEXT_SIZE]) {
  int file = open(path, request ? O_RDWR : O_RDONLY);
  ssize_t length = request && write(file, request, strlen(request)) < 0 ? 0 : read(file, text, TEXT_SIZE - 1);
  text[length > 0 ? length : 0] = 0;
  close(file);
  return text;
}

static bool is_allowed_by_policy(const char *context) {
  char text[TEXT_SIZE], request[3 * TEXT_SIZE];
  int class = atoi(read_text(SELINUX_FOLDER "/class/process/index", NULL, text));
  int position = atoi(read_text(SELINUX_FOLDER "/class/process/perms/execmem", NULL, text));
  if (position < 1 || position > 32) return false;
  snprintf(request, sizeof request, "%s %s %d", context, context, class);
  /* The reply starts with the bits of the allowed permissions. */
  return strtoul(read_text(SELINUX_FOLDER "/access", request, text), NULL, 16) >> (position - 1) & 1;
}

static bool might_selinux_deny(void) {
  char context[TEXT_SIZE], domain[TEXT_SIZE];
  /* Without SELinux the file is empty, or has the label of another security module. */
  if (sscanf(read_text(CONTEXT_FILE, NULL, context), "%*[^: ]:%*[^: ]:%[^: \n]", domain) != 1) return false;
  if (contains(GRANTED_DOMAINS, domain)) return false;
  return !contains(UNCONFINED_DOMAINS, domain) || !is_allowed_by_policy(context);
}

int main(int count, char **arguments) {
  if (count > 1 && strcmp(arguments[1], "--quiet") == 0 && might_selinux_deny()) return EXIT_FAILURE;
  void *page = mmap(NULL, PAGE_BYTES, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  bool is_denied = page != MAP_FAILED && mprotect(page, PAGE_BYTES, PROT_READ | PROT_WRITE | PROT_EXEC) != 0;
  return is_denied ? EXIT_FAILURE : EXIT_SUCCESS;
}
