/* Safe groups vote, change the view and restart in any order. No two blocks may become final. */
#ifndef RESTARTS
#define RESTARTS 0
#endif
#define lowestView(index) (index == 0 && restarts < RESTARTS -> voteLog.view : group[index].view)
#include "network.pml"

/*
 * Group 0 may restart, and the groups are interchangeable. Its vote log must hold a signature before that signature is sent.
 * A restart loses every step after the last signature.
 */
Voter voteLog;
byte restarts;

inline copyVoter(target, source) {
  target.view = source.view;
  target.allowed = source.allowed;
  target.hasPrepared = source.hasPrepared;
  setReport(target.known, source.known.isFinal, source.known.lockBlock, source.known.lockView)
}

inline save() {
  if
  :: self == 0 && restarts < RESTARTS -> copyVoter(voteLog, group[0])
  :: else
  fi
}

#ifdef FAULT_SENDS_BEFORE_SAVING
#define sign(step) save(); step
#else
#define sign(step) step; save()
#endif

inline restart() {
  copyVoter(group[0], voteLog);
#ifdef FAULT_RESTART_FORGETS_LOCK
  setReport(group[0].known, group[0].known.isFinal, NO_BLOCK, 0);
#endif
#ifdef FAULT_RESTART_FORGETS_VOTES
  group[0].hasPrepared = false;
#endif
  restarts++;
  clearVoter(voteLog)
}

#define PREPARE(block) d_step { canPrepare(self, block) -> sign(sendPrepare(self, block)) }
#define COMMIT(inView, block) d_step { canCommit(self, inView, block) -> sign(sendCommit(self, inView, block)) }
#define LEAVE(next) d_step { mayLeave(group[self], next) -> sign(sendViewChange(self, next)) }
#define ENTER(next, block) d_step { canEnter(self, next, block) -> enter(group[self], next, block) }

active [SAFE] proctype safeGroup() {
  byte self = _pid;
  d_step { group[self].allowed = ANY_BLOCK; save() }
  do
  :: atomic {
      if
      :: PREPARE(1) :: PREPARE(2)
      :: COMMIT(0, 1) :: COMMIT(0, 2)
      :: LEAVE(1) :: ENTER(1, 1) :: ENTER(1, 2) :: ENTER(1, ANY_BLOCK) :: COMMIT(1, 1) :: COMMIT(1, 2)
      :: LEAVE(2) :: ENTER(2, 1) :: ENTER(2, 2) :: ENTER(2, ANY_BLOCK) :: COMMIT(2, 1) :: COMMIT(2, 2)
      :: d_step { canFinalize(self) -> finalize(group[self]) }
      :: d_step { self == 0 && restarts < RESTARTS -> restart() }
      fi;
      afterStep()
    }
  od
}
