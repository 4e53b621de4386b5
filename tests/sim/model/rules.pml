/* The rules of praetor's Raft: what a server may do, and what follows from it.
 * A server is what its disk has, so a crash is no step. There are no messages:
 * a step may use whatever any server has ever made known, however late.
 *
 * The file that includes this one defines SERVERS, TERMS, ENTRIES, the set of
 * the first VOTERS, and NEED(condition), which begins each rule. FAULT names a
 * rule to weaken. A set of servers is a number with a bit for each. */

#define votes_for_any_log 1
#define commits_older_term 2
#define changes_before_noop 3
#define changes_before_commit 4
#define changes_two 5
#define installs_old_snapshot 6
#define forgets_promise 7
#define reads_before_noop 8
#define reads_after_transfer 9
#ifndef FAULT
#define FAULT 0
#endif
#define UNLESS(fault, condition) (FAULT == fault || (condition))

#define BIT(s) (1 << (s))
#define THREE(set) (((set) & 1) + ((set) >> 1 & 1) + ((set) >> 2 & 1))
#define SIZE(set) (THREE(set) + THREE((set) >> 3) + THREE((set) >> 6))
#define MAJORITY(set, of) (2 * SIZE((set) & (of)) > SIZE(of))

/* A log is named by the term and the index of its last entry: it is that much
 * of the log of that term's leader. The leader of term 0 has an empty one. */
typedef Entry {
  NUMBER term;
  NUMBER voters = VOTERS; /* in force from here on */
  NUMBER stored           /* by these servers, in the leader's term */
}
typedef Term {
  Entry log[ENTRIES + 1];
  NUMBER length;
  NUMBER commit;
  NUMBER last_change; /* the index of its leader's newest configuration */
  NUMBER leader;      /* a set of at most one */
  NUMBER candidates;
  NUMBER promised;    /* those whom its leader's lease may count */
  bool is_void        /* its leader has given up the lease */
}
typedef Candidacy { NUMBER last_term; NUMBER last_index; NUMBER votes }
typedef Server {
  NUMBER term;
  bool has_voted;
  NUMBER last_term;
  NUMBER last_index;
  NUMBER bound_to; /* the term whose leader it has just heard; 0: none */
  Candidacy stood[TERMS + 1]
}

Term terms[TERMS + 1];
Server servers[SERVERS];
NUMBER chosen_term, chosen_index; /* the longest log that was committed */
NUMBER chosen_in;                 /* the last term in which it grew */
hidden short i;

#define TERM_AT(t, n) terms[t].log[n].term
#define VOTERS_OF(t) terms[t].log[terms[t].length].voters
#define LED(t) (terms[t].leader != 0)
#define BEGINS(t, length, with_term, n) \
  ((n) <= (length) && TERM_AT(t, n) == (with_term))
#define HAS(s, t, n) \
  BEGINS(servers[s].last_term, servers[s].last_index, TERM_AT(t, n), n)
#define HAS_COMMITTED(t) (TERM_AT(t, terms[t].commit) == (t))
#define MAY_VOTE(s, t) \
  ((servers[s].term < (t) || \
    (servers[s].term == (t) && !servers[s].has_voted)) && \
   UNLESS(forgets_promise, servers[s].bound_to == 0 || \
          servers[s].bound_to >= (t) || terms[servers[s].bound_to].is_void))

/* -- elections ------------------------------------------------------------- */

inline enter(s, t) {
  NEED(servers[s].term < t);
  servers[s].term = t;
  servers[s].has_voted = false
}

inline stand(s, t) {
  NEED(servers[s].term < t && MAY_VOTE(s, t));
  servers[s].term = t;
  servers[s].has_voted = true;
  terms[t].candidates = terms[t].candidates | BIT(s);
  servers[s].stood[t].last_term = servers[s].last_term;
  servers[s].stood[t].last_index = servers[s].last_index;
  servers[s].stood[t].votes = BIT(s)
}

inline vote(s, t, c) {
  NEED((terms[t].candidates & BIT(c)) && MAY_VOTE(s, t) &&
       UNLESS(votes_for_any_log,
              servers[c].stood[t].last_term > servers[s].last_term ||
              (servers[c].stood[t].last_term == servers[s].last_term &&
               servers[c].stood[t].last_index >= servers[s].last_index)));
  servers[s].term = t;
  servers[s].has_voted = true;
  servers[c].stood[t].votes = servers[c].stood[t].votes | BIT(s)
}

/* The newest configuration of its log counts, committed or not. */
#define VOTERS_AT_HAND(s) \
  terms[servers[s].last_term].log[servers[s].last_index].voters

inline lead(s, t) {
  NEED(servers[s].term == t && (terms[t].candidates & BIT(s)) &&
       MAJORITY(servers[s].stood[t].votes, VOTERS_AT_HAND(s)));
  assert(!LED(t)); /* a term has one leader */
  terms[t].leader = BIT(s);
  terms[t].length = servers[s].last_index;
  for (i : 1 .. terms[t].length) {
    TERM_AT(t, i) = TERM_AT(servers[s].last_term, i);
    terms[t].log[i].voters = terms[servers[s].last_term].log[i].voters
  }
  /* It has what earlier terms have committed. */
  assert(t < chosen_in || HAS(s, chosen_term, chosen_index))
}

/* -- the log, members and snapshots ---------------------------------------- */

/* Any entry; one that changes the voters has other ones than the last. */
inline append(t, set) {
  NEED(LED(t) && terms[t].length < ENTRIES && set != 0 &&
       (set == VOTERS_OF(t) ||
        (UNLESS(changes_two, SIZE(set ^ VOTERS_OF(t)) == 1) &&
         UNLESS(changes_before_noop, HAS_COMMITTED(t)) &&
         UNLESS(changes_before_commit,
                terms[t].last_change <= terms[t].commit))));
  terms[t].last_change =
      (set == VOTERS_OF(t) -> terms[t].last_change : terms[t].length + 1);
  terms[t].log[terms[t].length + 1].voters = set;
  terms[t].length++;
  TERM_AT(t, terms[t].length) = t
}

/* A leader's own disk is one of those that store, and may be the last. */
inline store(s, t, n) {
  NEED(servers[s].term == t && n <= terms[t].length && !HAS(s, t, n));
  for (i : terms[t].commit + 1 .. n) {
    terms[t].log[i].stored = terms[t].log[i].stored |
        (TERM_AT(t, i) == t || FAULT == commits_older_term -> BIT(s) : 0)
  }
  servers[s].last_term = TERM_AT(t, n);
  servers[s].last_index = n
}

/* A leader has stored the entries of earlier terms before it stood. */
#define STORED(t, n) \
  (terms[t].log[n].stored | (TERM_AT(t, n) == (t) -> 0 : terms[t].leader))

inline commit_upto(t, n) {
  NEED(n > terms[t].commit && n <= terms[t].length &&
       UNLESS(commits_older_term, TERM_AT(t, n) == t) &&
       MAJORITY(STORED(t, n), VOTERS_OF(t)));
  for (i : terms[t].commit + 1 .. n) {
    terms[t].log[i].stored = 0 /* no longer of interest */
  }
  terms[t].commit = n;
  /* Of any two committed logs, one begins with the other. */
  if
  :: n <= chosen_index -> assert(TERM_AT(chosen_term, n) == TERM_AT(t, n))
  :: else ->
     assert(TERM_AT(t, chosen_index) == chosen_term);
     chosen_term = TERM_AT(t, n);
     chosen_index = n;
     chosen_in = (t > chosen_in -> t : chosen_in)
  fi
}

#define IS_CHOSEN(t, n) BEGINS(chosen_term, chosen_index, t, n)

inline apply(t, n) {
  NEED(IS_CHOSEN(t, n))
}

/* A snapshot replaces the whole log, in whatever term the server is by now. */
inline install(s, t, n) {
  NEED(IS_CHOSEN(t, n) &&
       UNLESS(installs_old_snapshot, !HAS(s, chosen_term, n)));
  servers[s].last_term = t;
  servers[s].last_index = n
}

/* -- the lease ------------------------------------------------------------- */

/* A server that answers its leader votes for no later one for a while. */
inline promise(s, t) {
  NEED(servers[s].term == t && LED(t) && servers[s].bound_to != t);
  terms[servers[s].bound_to].promised =
      terms[servers[s].bound_to].promised & ~BIT(s);
  servers[s].bound_to = t;
  terms[t].promised = terms[t].promised | BIT(s)
}

/* The while is over by the fastest clock that is allowed. No leader counts the
 * promise after that: the margin of the lease is for this. */
inline release(s) {
  NEED(servers[s].bound_to != 0);
  terms[servers[s].bound_to].promised =
      terms[servers[s].bound_to].promised & ~BIT(s);
  servers[s].bound_to = 0
}

/* The leader names a successor, steps down or crashes. */
inline give_up_lease(t) {
  NEED(LED(t) && !terms[t].is_void);
  terms[t].is_void = true
}

inline read_by_lease(s, t) {
  NEED(terms[t].leader == BIT(s) && servers[s].term == t &&
       UNLESS(reads_after_transfer, !terms[t].is_void) &&
       UNLESS(reads_before_noop, HAS_COMMITTED(t)) &&
       MAJORITY(terms[t].promised | BIT(s), VOTERS_OF(t)));
  assert(terms[t].commit == chosen_index) /* it misses no write */
}
