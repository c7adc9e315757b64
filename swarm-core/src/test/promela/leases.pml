/*
 * One holder of a fenced slot, under two leaders. docs/architecture.md names the class of each rule.
 *
 * The slot's task is assigned to a node that two processes claim to be: the original, and one with a
 * copy of its disk. Messages are lost or take any time. Time passes between any two steps, so every
 * process and every leader can pause at any point. Clocks run at the same rate, and share no origin.
 *
 * Each of these macros takes one rule out, and then spin finds two holders:
 *   NO_GATE          a successor does not wait for the end of its predecessor
 *   TRUSTS_REMOVAL   the removal of a node ends its tasks
 *   TRUSTS_COPY      every session of the node is given the task
 *   REVIVES_LEASE    an answer renews a lease that has expired
 *   COUNTS_REFUSAL   a deposed leader takes itself for confirmed
 *   FORGETS_LEASES   a new leader does not wait for the leases of the former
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
bit endedInFirstTerm; /* all that the deposed leader knows of that */
byte sinceElection;

/* What the leader of each term knows. */
bit given[2];
byte holder[2] = NOBODY;
byte wait[2] = FENCE;

/* Each process, and its one message under way with the time that the lease will lack. */
bit has[2], started[2], running[2];
byte left[2]; /* until its code has ended: the lease, and then the grace period */
mtype message[2] = none;
byte age[2];

#define held(p) (left[p] > GRACE)
#define works(p) (running[p] && left[p] > 0)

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
  :: d_step { started[_pid] && !running[_pid] && !removed -> ended = 1 } /* its report */
  od
}

active proctype world() {
end:
  do
  :: d_step {
       countDown(left[0]); countDown(left[1]); countDown(wait[0]); countDown(wait[1]);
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
  :: d_step { wait[term] == 0 -> ended = 1 }
#ifdef NO_GATE
  :: successor = 1
#else
  :: d_step { ended -> successor = 1 }
#endif
  :: assert(works(0) + works(1) + successor <= 1)
  :: assert(started[0] + started[1] <= 1) /* a token is used once */
  od
}
