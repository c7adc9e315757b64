/*
 * Models the lease protocol, which ensures that a fenced slot has at most one running task even
 * while a deposed leader is still active. docs/contributors/protocols.md describes the rules and names the class
 * that enforces each of them.
 *
 * The slot's task is assigned to a node that two processes claim to be. One is the original, and
 * the other runs on a copy of its disk. Messages can be lost or delayed for any time. Time can pass
 * between any two steps, so every process and every leader can pause at any point. All clocks run
 * at the same rate, but have no common origin.
 *
 * Defining one of these macros removes one rule, and spin then finds two holders:
 *   NO_GATE          The successor task does not wait until its predecessor has ended.
 *   TRUSTS_REMOVAL   Removing a node marks its tasks as ended.
 *   TRUSTS_COPY      Every session of the node receives the task.
 *   REVIVES_LEASE    A heartbeat response renews a lease that has already expired.
 *   COUNTS_REFUSAL   A deposed leader acts as if a majority still confirmed its leadership.
 *   FORGETS_LEASES   A new leader does not wait for the leases that the former leader granted.
 *
 * With WRITER, the task is a program that ignores its lease, and works until it is killed. The
 * successor then also stands for a task of another service on the same storage. These macros apply:
 *   NO_GUARD         Only the node's process, which can pause, stops the task.
 *   COMMAND          A fence command must succeed before an expired lease ends the task.
 *   REPORTS          The node stays in contact, and reports a task that it has not stopped.
 * NO_GUARD yields two writers, unless one of the other two is defined as well.
 */
#define LEASE 3
#define GRACE 1
#define FENCE (LEASE + GRACE)
#define NOBODY 2

#define min(a, b) ((a) < (b) -> (a) : (b))
#define max(a, b) ((a) > (b) -> (a) : (b))
#define countDown(t) t = max(t - 1, 0)

mtype = { none, heartbeat, answer, assignment };

/* The committed state. */
bit term, removed, ended, successor;
/* Whether the task had ended before the election. The deposed leader sees no later commits. */
bit endedInFirstTerm;
byte sinceElection;

/* The in-memory state of the two leaders, indexed by term. */
bit given[2];
byte holder[2] = NOBODY;
byte wait[2] = FENCE;

/*
 * The state of the two processes. Each process has at most one message in flight. `age` is the time
 * by which the lease that this message grants will be shortened.
 */
bit has[2], started[2], running[2];
/* The time until the task must have stopped: the rest of the lease plus the grace period. */
byte left[2];
mtype message[2] = none;
byte age[2];

#define held(p) (left[p] > GRACE)
#ifdef WRITER
/* Whether the storage rejects the node. */
bit fenced;
#define works(p) (running[p] && !fenced)
#else
#define works(p) (running[p] && left[p] > 0)
#endif

inline hear(l, p) {
  if
  :: endedInFirstTerm || (l == term && ended) -> message[p] = answer
  :: else ->
#ifdef TRUSTS_COPY
     given[l] = 0;
#endif
     if
     :: !given[l] || has[p] -> given[l] = 1; holder[l] = p
     :: else
     fi;
     if
     :: holder[l] == p -> wait[l] = FENCE; message[p] = assignment
     :: else -> message[p] = answer
     fi
  fi;
#ifndef COUNTS_REFUSAL
  age[p] = min(age[p] + (l == term -> 0 : sinceElection), LEASE);
#endif
}

inline receive(p) {
  has[p] = has[p] || message[p] == assignment;
  if
  :: message[p] == assignment && !started[p] && age[p] < LEASE ->
     started[p] = 1; running[p] = 1; left[p] = FENCE - age[p]
#ifdef REVIVES_LEASE
  :: running[p] && age[p] < LEASE -> left[p] = max(left[p], FENCE - age[p])
#else
  :: running[p] && held(p) -> left[p] = max(left[p], FENCE - age[p])
#endif
  :: else
  fi;
  message[p] = none; age[p] = 0
}

active [2] proctype process() {
end:
  do
  :: d_step { message[_pid] == none -> message[_pid] = heartbeat }
  :: d_step { message[_pid] != none -> message[_pid] = none; age[_pid] = 0 }
  :: d_step { message[_pid] == heartbeat && !removed -> hear(term, _pid) }
  :: d_step { message[_pid] == heartbeat && term == 1 -> hear(0, _pid) }
  :: d_step { message[_pid] == answer || message[_pid] == assignment -> receive(_pid) }
  :: d_step { running[_pid] -> running[_pid] = 0; left[_pid] = 0 }
  /* The process reports that its task has ended. */
  :: d_step { started[_pid] && !running[_pid] && !removed -> ended = 1 }
  od
}

active proctype world() {
end:
  do
  :: d_step {
       countDown(left[0]); countDown(left[1]); countDown(wait[0]); countDown(wait[1]);
#if defined(WRITER) && !defined(NO_GUARD)
       running[0] = running[0] && left[0] > 0; running[1] = running[1] && left[1] > 0;
#endif
#ifdef REPORTS
       wait[term] = (running[0] || running[1] -> FENCE : wait[term]);
#endif
       age[0] = (message[0] == none -> 0 : min(age[0] + 1, LEASE));
       age[1] = (message[1] == none -> 0 : min(age[1] + 1, LEASE));
       sinceElection = min(sinceElection + term, LEASE)
     }
  :: d_step {
       term == 0 -> term = 1; given[1] = 1; endedInFirstTerm = ended;
#ifndef FORGETS_LEASES
       wait[1] = FENCE
#endif
     }
  :: d_step {
       !removed -> removed = 1;
#ifdef TRUSTS_REMOVAL
       ended = 1
#endif
     }
#ifdef COMMAND
  :: d_step { wait[term] == 0 -> fenced = 1 }
  :: d_step { fenced -> ended = 1 }
#else
  :: d_step { wait[term] == 0 -> ended = 1 }
#endif
#ifdef NO_GATE
  :: successor = 1
#else
  :: d_step { ended -> successor = 1 }
#endif
  :: assert(works(0) + works(1) + successor <= 1)
  /* The task, and therefore its fencing token, is started at most once. */
  :: assert(started[0] + started[1] <= 1)
  od
}
