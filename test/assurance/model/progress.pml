/*
 * Does the chain go on after any groups have lost their vote logs and their blocks? Work is pending, and every message arrives.
 * Each group begins in any view up to 2. One block has a PREPARE certificate, and each group may hold that block and be locked on it.
 * A run must reach a NEW-VIEW whose block can be proposed, in LAST_VIEW at the latest. Otherwise the chain has stalled.
 *
 * With LIAR, the last group replies with a view of its choice, and is silent from then on. Only then may an operator stop the wait.
 */
#include "rules.pml"

#define GROUPS 4
#ifdef LIAR
#define HONEST 3
#else
#define HONEST 4
#endif
#define VIEWS_SKIPPED_MAX 16
#define LAST_VIEW 24
#define FALSE_VIEW 100

mtype = { complete, firstRound, secondRound };

typedef Group {
  Voter state;
  mtype stage;
  byte requested;    /* the view of its latest VIEW-CHANGE, or 0 */
  byte replied;      /* a bit for each group whose first reply has arrived */
  byte highest;      /* the highest view in the first replies. It is W, because the group's own view counts as infinite. */
  byte second;       /* the second highest, which one liar cannot have made up */
  bool hasHeardLock
}

Group group[GROUPS];
bool isBlockHeld;    /* by any group. The others can then fetch it. */

#define max(left, right) (left > right -> left : right)
#define min(left, right) (left < right -> left : right)
#define own group[self]
#define count(test, value) (test(0, value) + test(1, value) + test(2, value) + test(3, value))
#define isLocked(index) (group[index].state.known.lockBlock != NO_BLOCK)

/* A NEW-VIEW with the lock obliges the primary to propose the locked block. */
#define helpsToStart(index, inView) (group[index].requested == inView && (isBlockHeld || !isLocked(index)))
#define startsViewOf(index) (group[index].requested > 0 && count(helpsToStart, group[index].requested) >= quorum(GROUPS))
#define hasNewView (startsViewOf(0) || startsViewOf(1))

/* Rule V3. A group that has skipped to a view has not requested it, so only its polls show that view. */
#define hasRequested(index, inView) (group[index].requested >= inView)
#ifdef FAULT_TIMER_IGNORES_POLLS
#define hasReached(index, inView) hasRequested(index, inView)
#else
#define hasReached(index, inView) (group[index].state.view >= inView)
#endif
#define hasEntered (!own.state.hasSkipped && (own.state.view == 0 || own.requested < own.state.view))
#define timesOut (hasEntered || count(hasReached, nextViewOf(own.state) - 1) >= quorum(GROUPS))
#define joins(next) (mayLeave(own.state, next) && count(hasRequested, next) > unsafeMax(GROUPS))

#define awaits(from) (own.stage == firstRound && from != self && !((own.replied >> from) & 1))

inline reply(from, inView) {
  own.replied = own.replied | (1 << from);
  own.second = max(own.second, min(own.highest, inView));
  own.highest = max(own.highest, inView);
  own.hasHeardLock = own.hasHeardLock || isLocked(from)
}

/* A round ends only once the group has fetched the block of a reported lock. */
#define mayAdopt(isReported) (!(isReported) || mayLock(isBlockHeld))

inline adopt(isReported) {
  if
  :: isReported -> adoptLock(own.state, 1, 0)
  :: else
  fi
}

#ifdef FAULT_TRUSTS_HIGH_VIEW
#define isViewLikely true
#else
#define isViewLikely (own.highest <= max(own.second, own.state.view) + VIEWS_SKIPPED_MAX)
#endif
#define mayEndFirstRound (own.stage == firstRound && (own.replied | (1 << self)) == (1 << GROUPS) - 1 && mayAdopt(own.hasHeardLock))

inline endFirstRound() {
  rejoin(own.state, own.highest);
  adopt(own.hasHeardLock);
  own.stage = secondRound;
  own.replied = 0;
  own.second = 0;
  own.hasHeardLock = false
}

#define hasLeft(index, inView) (index != self && group[index].state.view > inView)
#define isAnyLocked (isLocked(0) || isLocked(1) || isLocked(2) || isLocked(3))
#define mayEndSecondRound (own.stage == secondRound && mayAdopt(isAnyLocked))

inline endSecondRound() {
  adopt(isAnyLocked);
  own.stage = complete;
  own.highest = 0
}

#define REPLY(from) d_step { from < HONEST && awaits(from) -> reply(from, group[from].state.view) }
#define LIE(inView) d_step { awaits(HONEST) -> reply(HONEST, inView) }
#define LEAVE(isDue, next) \
  d_step { own.stage == complete && isDue && next <= LAST_VIEW -> own.requested = next; raiseView(own.state, own.requested) }
#define JOIN(other) LEAVE(joins(group[other].requested), group[other].requested)

proctype honestGroup(byte self) {
  do
  :: atomic {
      !hasNewView ->
      if
      :: REPLY(0) :: REPLY(1) :: REPLY(2) :: REPLY(3)
      :: JOIN(0) :: JOIN(1) :: JOIN(2) :: JOIN(3)
      :: LEAVE(timesOut, nextViewOf(own.state))
      :: d_step { mayEndFirstRound && isViewLikely -> endFirstRound() }
      :: d_step { mayEndSecondRound && count(hasLeft, own.highest) >= quorum(GROUPS) -> endSecondRound() }
#ifdef LIAR
      :: LIE(0) :: LIE(VIEWS_SKIPPED_MAX) :: LIE(FALSE_VIEW)
      /* The operator stops the wait. The group's own view then counts, and its peers need not leave view W. */
      :: d_step { mayEndFirstRound && !isViewLikely -> own.highest = max(own.second, own.state.view); endFirstRound() }
      :: d_step { mayEndSecondRound -> endSecondRound() }
#endif
      fi
    }
  od
}

/* The groups are interchangeable, so the lost ones come first, and the survivors follow in the order of their views. */
init {
  byte self, lost, view;
  bool holdsBlock;
  atomic {
    select (lost : 0 .. HONEST);
    for (self : 0 .. HONEST - 1) {
      if
      :: self < lost -> own.stage = firstRound
      :: else ->
        own.stage = complete;
        select (view : view .. 2);
        own.state.view = view;
        if :: own.requested = view :: skip fi;
        if :: holdsBlock = true; isBlockHeld = true :: holdsBlock = false fi;
        if :: mayLock(holdsBlock) -> commit(own.state, 0, 1) :: skip fi
      fi;
      run honestGroup(self)
    }
    lost = 0;
    view = 0;
    holdsBlock = false
  }
  timeout;
  assert(hasNewView)
}
