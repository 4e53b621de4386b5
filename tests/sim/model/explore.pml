/* Every order of steps that the rules allow a small cluster. CHANGES and LEASE
 * add these parts. An election is one step here, in which any servers vote. */

#define NUMBER byte
#define NEED(condition) (condition)
#include "rules.pml"

byte who, era, any; /* a server, a term, and an index or a set */

inline elect() {
  stand(who, era);
  for (any : 0 .. SERVERS - 1) {
    if
    :: d_step { vote(any, era, who) }
    :: skip
    fi
  }
  if
  :: d_step { lead(who, era) }
  :: else
  fi;
  /* Whether it is won or lost, the candidacy is of no more interest. */
  terms[era].candidates = 0;
  servers[who].stood[era].last_term = 0;
  servers[who].stood[era].last_index = 0;
  servers[who].stood[era].votes = 0
}

inline serve() {
  if
  :: d_step { enter(who, era) }
  :: who == 0 ->
#ifdef CHANGES
     select (any : 1 .. BIT(SERVERS) - 1);
#else
     any = VOTERS;
#endif
     if
     :: d_step { append(era, any) }
     :: else
     fi
#ifdef LEASE
  :: d_step { promise(who, era) }
  :: d_step { release(who) }
  :: d_step { give_up_lease(era) }
  :: d_step { read_by_lease(who, era) }
#endif
  :: select (any : 1 .. ENTRIES);
     if
     :: d_step { store(who, era, any) }
     :: d_step { commit_upto(era, any) }
     :: d_step { install(who, era, any) }
     :: else
     fi
  fi
}

active proctype cluster() {
  do
  :: atomic {
       select (who : 0 .. SERVERS - 1);
       select (era : 1 .. TERMS);
       if
       /* Servers are alike, so the first leader may as well be server 0. */
       :: LED(era - 1) || (era == 1 && (who == 0 || LED(1))) ->
          if
          :: elect()
          :: else
          fi
       :: LED(era) -> serve()
       :: else
       fi;
       who = 0;
       era = 0;
       any = 0
     }
  od
}
