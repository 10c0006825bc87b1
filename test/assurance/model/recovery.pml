/*
 * Group 0 loses its whole vote log, once and at any time, and recovers. Its forgotten signatures stay in the network.
 * It must never sign again where it may have signed before, and no two blocks may become final.
 *
 * A recovering group needs the replies of the three others. Its own view counts as infinite, so W is the highest view in the replies.
 * The unsafe group replies with view 0, because a higher view only keeps group 0 silent for longer. It may report any certified lock.
 * No group learns that a block is final, because that only ends its votes at this height.
 *
 * The search finds a fork if a group first replies, and then votes COMMIT for the same block and view as a forgotten COMMIT vote.
 * NO_LATE_COMMIT leaves out that step, and so shows that there is no other fork.
 */
#define max(left, right) (left > right -> left : right)
#define lowestView(index) (index == 0 && stage != rejoined -> max(freeView, 1) - 1 : group[index].view)
#include "network.pml"

mtype = { complete, recovering, rejoined };
mtype stage = complete;
byte freeView;  /* the lowest view in which group 0 has not voted, and which it has not promised to skip */
byte replied;
byte highestView;

#define hasReached(index, inView) (group[index].view >= inView || (index == 0 && freeView > inView))
#define reachedBy(inView) (hasReached(0, inView) + hasReached(1, inView) + hasReached(2, inView))

/* Rule V3: a group's timer runs once a quorum has reached its view, or after recovery. It also joins a view that a safe group has reached. */
#define timesOut(next) (next == group[self].view + 1 && (reachedBy(next - 1) + UNSAFE >= quorum(GROUPS) || (self == 0 && stage == rejoined)))
#define joins(next) (reachedBy(next) > 0 || (self != 0 && freeView >= next))

#ifdef NO_LATE_COMMIT
#define isLate(inView, block) (has(replied, self) && inView < freeView && has(commits[slot(inView, block)], 0))
#else
#define isLate(inView, block) false
#endif

inline noteSignature(firstFree) {
  freeView = (self == 0 && stage == complete -> max(freeView, firstFree) : freeView)
}

/* The property of recovery: the group resumes above every view in which it has voted, and keeps the promise of its VIEW-CHANGEs. */
inline resume() {
  assert(group[0].view >= freeView);
  stage = rejoined;
  highestView = 0
}

inline loseVotes() {
  clearVoter(group[0]);
  group[0].allowed = ANY_BLOCK;
#ifdef FAULT_SKIPS_RECOVERY
  resume()
#else
  stage = recovering
#endif
}

inline reply() {
  replied = replied | (1 << self);
  highestView = max(highestView, group[self].view);
  adoptLock(group[0], group[self].known.lockBlock, group[self].known.lockView)
}

#define PREPARE(block) d_step { canPrepare(self, block) -> noteSignature(group[self].view + 1); sendPrepare(self, block) }
#define COMMIT(inView, block) \
  d_step { canCommit(self, inView, block) && !isLate(inView, block) -> noteSignature(inView + 1); sendCommit(self, inView, block) }
#define LEAVE(next) \
  d_step { mayLeave(group[self], next) && (timesOut(next) || joins(next)) -> noteSignature(next); sendViewChange(self, next) }
#define ENTER(next, block) d_step { canEnter(self, next, block) -> enter(group[self], next, block) }
#define CLAIM(inView, block) d_step { isPrepared(inView, block) -> adoptLock(group[0], block, inView) }

active [SAFE] proctype safeGroup() {
  byte self = _pid;
  group[self].allowed = ANY_BLOCK;
  do
  :: atomic {
      self != 0 || stage != recovering ->
      if
      :: d_step { self == 0 && stage == complete && freeView > 0 -> loseVotes() }
      :: d_step { self != 0 && stage == recovering && !has(replied, self) -> reply() }
      :: PREPARE(1) :: PREPARE(2)
      :: COMMIT(0, 1) :: COMMIT(0, 2)
      :: LEAVE(1) :: ENTER(1, 1) :: ENTER(1, 2) :: ENTER(1, ANY_BLOCK) :: COMMIT(1, 1) :: COMMIT(1, 2)
      :: LEAVE(2) :: ENTER(2, 1) :: ENTER(2, 2) :: ENTER(2, ANY_BLOCK) :: COMMIT(2, 1) :: COMMIT(2, 2)
      fi;
      afterStep()
    }
  :: atomic {
      self == 0 && stage == recovering && (replied | 1) == ALL_SAFE ->
      if
      :: CLAIM(0, 1) :: CLAIM(0, 2) :: CLAIM(1, 1) :: CLAIM(1, 2)
      :: skip
      fi;
      d_step { rejoin(group[0], highestView); resume() }
      afterStep()
    }
  od
}
