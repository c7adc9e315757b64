/* A minimal HTTP/1.1 server and client for the sample applications. */
#ifndef HTTP_H
#define HTTP_H

#include <stddef.h>

struct request {
  char path[2048];
  char query[2048];
  char local[64];
  char remote[64];
  long bytes_read;
  long bytes_written;
};

struct reply {
  int status;
  const char *type;
  char body[16384];
  /* The process exits with this code after it has sent the reply. With -1, it keeps running. */
  int exit_code;
};

typedef void page(const struct request *request, struct reply *reply);

/* Maps a path to its handler. Except for "/", a path that ends in a slash matches as a prefix. */
struct route {
  const char *path;
  page *answer;
};

void say(struct reply *reply, int status, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
void say_json(struct reply *reply, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Copies the value of a query parameter into `value`, or "" if the parameter is absent. */
void parameter(const struct request *request, const char *name, char *value, size_t size);

/* Serves requests until SIGTERM or SIGINT. Requests in progress then get 5 seconds to complete. */
int serve(int port, const struct route *routes);

/*
 * Sends a GET request to a URL of the form http://host:port/path. Returns the HTTP status, and
 * copies the response body into `body`. Returns -1 if there is no response, and -2 if the URL is
 * malformed. In both cases `body` receives an error message.
 */
int get(const char *url, int seconds, char *body, size_t size);

#endif
