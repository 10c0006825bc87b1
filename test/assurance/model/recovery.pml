/*
 * Group 0 loses the vote logs of all its members, at any time and any number of times. Its forgotten signatures stay in the network.
 * It recovers in two rounds, and each round needs the replies of the three other groups. The search checks three properties:
 *
 * - Group 0 never signs again where it may have signed before.
 * - A VIEW-CHANGE covers each COMMIT vote of its signer that is, or can become, part of a certificate.
 * - No two blocks become final. ONLY_FORKS checks this property alone, to show that a planted bug leads to a fork.
 *
 * The unsafe group replies with any view and any certified lock. It also stands for a second group that has lost its logs.
 * No group learns that a block is final, because that only ends its votes at this height.
 * A missing block only delays a vote or the end of a round, and every step may be delayed here. progress.pml has missing blocks.
 */
#define max(left, right) (left > right -> left : right)
#define lowestView(index) (index == 0 -> max(freeView, 1) - 1 : group[index].view)
#include "network.pml"

mtype = { complete, firstRound, secondRound };
mtype stage = complete;
byte replied;                 /* the safe groups whose replies count in this round */
byte viewInDoubt;             /* W. The view of group 0 counts as infinite, so W is the highest view in the first replies. */
Report heard;                 /* the highest lock in the replies */

/* Only the properties read these two. */
byte freeView;                /* the lowest view in which group 0 has not voted, and which it has not promised to skip */
byte commitVoters[VIEWS - 1]; /* for each view that can be left, the groups that have voted COMMIT in it */

hidden byte earlierView;

#ifdef ONLY_FORKS
#define check(property) skip
#else
#define check(property) assert(property)
#endif

#define groupsUpTo(inView) ((group[0].view <= inView) | (group[1].view <= inView) << 1 | (group[2].view <= inView) << 2)
#define canBeCertified(inView) (has(commitVoters[inView], self) && isQuorum((commitVoters[inView] | groupsUpTo(inView))))

inline checkCoverage(next) {
  for (earlierView : 0 .. next - 1) { check(!canBeCertified(earlierView) || !isAboveLock(group[self].known, earlierView)) }
}

inline noteSignature(firstFree) {
  freeView = (self == 0 -> max(freeView, firstFree) : freeView)
}

/* WITNESS fails once the first block becomes final with a vote of group 0, after a VIEW-CHANGE in which it reported a recovered lock. */
#ifdef WITNESS
bool hasAdopted, hasReported;
#define witness(statement) statement
#else
#define witness(statement) skip
#endif

inline voteCommit(inView, block) {
  noteSignature(inView + 1);
  if
  :: inView < VIEWS - 1 -> commitVoters[inView] = commitVoters[inView] | (1 << self)
  :: else
  fi;
  witness(hasReported = hasReported && finalBlocks == 0);
  sendCommit(self, inView, block);
  witness(assert(!(self == 0 && hasReported && finalBlocks != 0)))
}

/*
 * Rule V3: a group requests a view only after a quorum has reached the view before. That also holds if it has entered the view before,
 * or if it joins a safe group. The polls of group 0 can show any view that it has skipped to, so one other safe group is enough.
 */
#define isReached(inView) (group[1].view >= inView || group[2].view >= inView)
#ifdef FAULT_LEAVES_SKIPPED_VIEW
#define mayRequest(next) (isReached(next - 1) || (group[self].hasSkipped && next == group[self].view + 1))
#else
#define mayRequest(next) isReached(next - 1)
#endif

inline requestView(next) {
  noteSignature(next);
  checkCoverage(next);
  witness(hasReported = hasReported || (self == 0 && hasAdopted));
  sendViewChange(self, next)
}

inline startRound(round) {
  stage = round;
  replied = 0;
  setReport(heard, false, NO_BLOCK, 0);
  viewInDoubt = (round == secondRound -> viewInDoubt : 0)
}

inline loseVotes() {
  clearVoter(group[0]);
  group[0].allowed = ANY_BLOCK;
#ifdef FAULT_SKIPS_RECOVERY
  check(group[0].view >= freeView)
#else
  startRound(firstRound)
#endif
}

/* In the second round, only a reply from a view above W counts. */
#ifdef FAULT_SECOND_REPLY_IN_W
#define hasLeftW (group[self].view >= viewInDoubt)
#else
#define hasLeftW (group[self].view > viewInDoubt)
#endif
#define mayReply (self != 0 && !has(replied, self) && (stage == firstRound || (stage == secondRound && hasLeftW)))

inline reply() {
  replied = replied | (1 << self);
  viewInDoubt = (stage == firstRound -> max(viewInDoubt, group[self].view) : viewInDoubt);
  summarize(heard, false, group[self].known.lockBlock, group[self].known.lockView)
}

/* The members of group 0 reply to each other with view 0 and no lock, and later from view W + 1. */
#ifdef FAULT_OWN_GROUP_COUNTS
#define hasEnoughReplies isQuorum((replied | 1))
#else
#define hasEnoughReplies isQuorum(replied)
#endif

/* A lock from the current view or a higher one is a PREPARE certificate like any other, so the group votes COMMIT for it. */
inline adoptHeardLock() {
  if
  :: heard.lockBlock != NO_BLOCK && mayCommit(group[0], heard.lockView) -> voteCommit(heard.lockView, heard.lockBlock)
  :: else -> adoptLock(group[0], heard.lockBlock, heard.lockView); witness(hasAdopted = heard.lockBlock != NO_BLOCK)
  fi
}

inline endFirstRound(claimedView) {
  viewInDoubt = max(viewInDoubt, claimedView);
  rejoin(group[0], viewInDoubt);
  check(group[0].view >= freeView);
  adoptHeardLock();
#ifdef FAULT_ONE_ROUND
  startRound(complete)
#else
  startRound(secondRound)
#endif
}

#define PREPARE(block) d_step { canPrepare(self, block) -> noteSignature(group[self].view + 1); sendPrepare(self, block) }
#define COMMIT(inView, block) d_step { canCommit(self, inView, block) -> voteCommit(inView, block) }
#define LEAVE(next) d_step { (self != 0 || stage == complete) && mayLeave(group[self], next) && mayRequest(next) -> requestView(next) }
#define ENTER(next, block) d_step { canEnter(self, next, block) -> enter(group[self], next, block) }
#define CLAIM(inView, block) d_step { isPrepared(inView, block) -> summarize(heard, false, block, inView) }

active [SAFE] proctype safeGroup() {
  byte self = SAFE - 1 - _pid;  /* Spin tries the last process first, and finds the planted bugs sooner if that is group 0. */
  atomic {
    group[self].allowed = ANY_BLOCK;
    /* Two final blocks also end a recovery. Group 0 then begins this height in a view that the others have not reached. */
    if
    :: self == 0 -> rejoin(group[0], 0)
    :: self == 0 -> rejoin(group[0], 1)
    :: skip
    fi
  }
  do
  :: atomic {
      self != 0 || stage != firstRound ->
      if
      :: d_step { self == 0 && freeView > 0 -> loseVotes() }
      :: d_step { mayReply -> reply() }
      :: PREPARE(1) :: PREPARE(2)
      :: COMMIT(0, 1) :: COMMIT(0, 2)
      :: LEAVE(1) :: ENTER(1, 1) :: ENTER(1, 2) :: ENTER(1, ANY_BLOCK) :: COMMIT(1, 1) :: COMMIT(1, 2)
      :: LEAVE(2) :: ENTER(2, 1) :: ENTER(2, 2) :: ENTER(2, ANY_BLOCK) :: COMMIT(2, 1) :: COMMIT(2, 2)
      fi;
      afterStep()
    }
  :: atomic {
      self == 0 && stage != complete && hasEnoughReplies ->
      if
      :: CLAIM(0, 1) :: CLAIM(0, 2) :: CLAIM(1, 1) :: CLAIM(1, 2)
      :: skip
      fi;
      if
      :: d_step { stage == firstRound -> endFirstRound(0) }
      :: d_step { stage == firstRound -> endFirstRound(1) }
      :: d_step { stage == secondRound -> adoptHeardLock(); startRound(complete) }
      fi;
      afterStep()
    }
  od
}
