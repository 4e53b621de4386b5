/* Checks that the rules allow each step of a run of the real Raft core. Its
 * STEPS come on standard input, each as four numbers of two digits to base
 * 64. */

#define NUMBER short
#define NEED(condition) assert(condition)
#include "rules.pml"

chan STDIN;
int high, low, step;
short kind, who, era, any;

inline take(number) {
  STDIN?high;
  STDIN?low;
  number = (high - '0') * 64 + low - '0'
}

active proctype run_of_cores() {
  for (step : 1 .. STEPS) {
    take(kind); take(who); take(era); take(any);
    if /* in the order of `model_step` */
    :: kind == 0 -> enter(who, era)
    :: kind == 1 -> stand(who, era)
    :: kind == 2 -> vote(who, era, any)
    :: kind == 3 -> lead(who, era); assert(VOTERS_OF(era) == any)
    :: kind == 4 -> append(era, any)
    :: kind == 5 -> store(who, era, any)
    :: kind == 6 -> commit_upto(era, any)
    :: kind == 7 -> apply(era, any)
    :: kind == 8 -> install(who, era, any)
    :: kind == 9 -> promise(who, era)
    :: kind == 10 -> release(who)
    :: kind == 11 -> give_up_lease(era)
    :: kind == 12 -> read_by_lease(who, era)
    fi
  }
  printf("followed %d steps\n", STEPS)
}
