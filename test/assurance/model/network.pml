/*
 * The signatures that the safe groups have sent, and everything that anybody can build from them.
 * A signature is never removed, and a group may act on it at any later time or never. That covers loss, delay, duplicates and partitions.
 * Unsafe groups have no state: they count towards every quorum, and every primary may propose any block to any group.
 */
#include "rules.pml"

#ifndef GROUPS
#define GROUPS 4
#endif
#ifndef UNSAFE
#define UNSAFE 1
#endif
#define VIEWS 3
#define SAFE (GROUPS - UNSAFE)

/* A set of safe groups is a bit mask. */
#define ALL_SAFE ((1 << SAFE) - 1)
#define has(set, index) ((set >> (index)) & 1)
#define size(set) (has(set, 0) + has(set, 1) + has(set, 2) + has(set, 3))
#ifdef FAULT_GROUP_COUNTS_TWICE
#define isQuorum(set) (size(set) + 2 * UNSAFE >= quorum(GROUPS))
#else
#define isQuorum(set) (size(set) + UNSAFE >= quorum(GROUPS))
#endif

/* Two blocks are enough for a fork. */
#define slot(inView, block) (2 * (inView) + (block) - 1)
#define isPrepared(inView, block) isQuorum(prepares[slot(inView, block)])
#define reportOf(index, inView) reports[(index) * VIEWS + (inView)]
#define allowedBit(block) (block == ANY_BLOCK -> 4 : block)

Voter group[SAFE];
byte prepares[2 * VIEWS];
byte commits[2 * VIEWS];
bool hasVotes;
byte finalBlocks;             /* a bit for each block that has a COMMIT certificate */
byte viewChanges[VIEWS];
Report reports[SAFE * VIEWS];
byte newViews[VIEWS];         /* the `allowedBit` of each NEW-VIEW that can be built */

hidden byte nextView, senders, sender, claim, reachable;
hidden Report built, latest;

inline clearVoter(target) {
  target.view = 0;
  target.allowed = NO_BLOCK;
  target.hasPrepared = false;
  target.hasSkipped = false;
  setReport(target.known, false, NO_BLOCK, 0)
}

/* Adds the NEW-VIEW of `senders`. The unsafe groups report no lock, or the lock in slot `claim`, which needs a certificate (rule V1). */
inline buildNewView() {
  setReport(built, false, NO_BLOCK, 0);
  for (sender : 0 .. SAFE - 1) {
    if
#ifdef FAULT_DROPS_UNPROVEN_LOCK
    :: has(senders, sender) -> summarize(built, reportOf(sender, nextView).isFinal, NO_BLOCK, 0)
#else
    :: has(senders, sender) ->
      summarize(built, reportOf(sender, nextView).isFinal, reportOf(sender, nextView).lockBlock, reportOf(sender, nextView).lockView)
#endif
    :: else
    fi
  }
  if
  :: UNSAFE > 0 && claim < 2 * nextView && isQuorum(prepares[claim]) -> summarize(built, false, claim % 2 + 1, claim / 2)
  :: else
  fi;
#ifdef FAULT_NEW_VIEW_LOCKS_UNCHECKED
  setReport(built, false, NO_BLOCK, 0);
#endif
  newViews[nextView] = newViews[nextView] | allowedBit(allowedBy(built))
}

inline buildNewViews() {
  for (nextView : 1 .. VIEWS - 1) {
    for (senders : 0 .. ALL_SAFE) {
      if
      :: (senders & ~viewChanges[nextView]) == 0 && isQuorum(senders) -> for (claim : 0 .. 2 * nextView) { buildNewView() }
      :: else
      fi
    }
#ifdef FAULT_NEW_VIEW_UNCHECKED
    newViews[nextView] = 7
#endif
  }
}

/*
 * Forgets signatures that can have no further effect, which makes the search much smaller. Each model defines `lowestView`, the lowest
 * view in which a group can still act. A NEW-VIEW that allows any block makes the other NEW-VIEWs of its view needless.
 */
inline forgetSpentSignatures() {
  reachable = 0;
  for (nextView : 0 .. VIEWS - 1) {
    if
    :: reachable == 0 || has(newViews[nextView], 2) ->
      newViews[nextView] = (has(newViews[nextView], 2) -> 4 : newViews[nextView]);
      for (sender : 0 .. SAFE - 1) { setReport(reportOf(sender, nextView), false, NO_BLOCK, 0) }
      viewChanges[nextView] = 0
    :: else
    fi;
    for (sender : 0 .. SAFE - 1) { reachable = reachable | ((lowestView(sender) <= nextView) << sender) }
    newViews[nextView] = (reachable == 0 -> 0 : newViews[nextView]);
    for (claim : 2 * nextView .. 2 * nextView + 1) {
      senders = prepares[claim] | reachable;
      prepares[claim] = (isQuorum(senders) -> prepares[claim] : 0);
      senders = commits[claim] | reachable;
      commits[claim] = (isQuorum(senders) && !has(finalBlocks, claim % 2) -> commits[claim] : 0)
    }
  }
}

inline afterStep() {
  d_step { buildNewViews(); forgetSpentSignatures(); skip }
}

/* Once a certificate exists, it no longer matters who has signed. */
inline addVote(votes, index) {
  votes = votes | (1 << index);
  if
  :: isQuorum(votes) -> votes = ALL_SAFE
  :: else
  fi
}

inline sendPrepare(index, block) {
  prepare(group[index]);
  hasVotes = true;
  addVote(prepares[slot(group[index].view, block)], index)
}

inline sendCommit(index, inView, block) {
  commit(group[index], inView, block);
  addVote(commits[slot(inView, block)], index);
  if
  :: isQuorum(commits[slot(inView, block)]) -> finalBlocks = finalBlocks | block
  :: else
  fi;
  /* The property: no two blocks become final at this height. */
  assert(finalBlocks != 3)
}

#define isLower(report, other) (other.lockBlock != NO_BLOCK && isAboveLock(report, other.lockView))

/*
 * After a recovery, a group can sign a second VIEW-CHANGE for one view. Only the one with the lower lock is kept,
 * because an unsafe group can add the higher lock to any NEW-VIEW.
 */
inline sendViewChange(index, next) {
  leave(group[index], next, latest);
  if
  :: !has(viewChanges[next], index) || isLower(latest, reportOf(index, next)) ->
    setReport(reportOf(index, next), latest.isFinal, latest.lockBlock, latest.lockView)
  :: else
  fi;
  viewChanges[next] = viewChanges[next] | (1 << index)
}

/* The two blocks are interchangeable, so the first vote is for block 1. */
#define canPrepare(index, block) (mayPrepare(group[index], block) && (block == 1 || hasVotes))
#define canCommit(index, inView, block) (isPrepared(inView, block) && mayCommit(group[index], inView))
#define canEnter(index, next, block) \
  ((newViews[next] & allowedBit(block)) && mayEnter(group[index], next) && !group[index].known.isFinal && \
   (next > group[index].view || (group[index].allowed == NO_BLOCK && !group[index].hasPrepared)))
#define canFinalize(index) (finalBlocks != 0 && !group[index].known.isFinal)
