/*
 * Replays the vote logs of simulated validators, and checks each record against rules.pml.
 * Standard input has four bytes for each event: its kind, and three values plus 32. ../vote-log-events.ts makes the events.
 * The kind '.' ends the input.
 */
#include "rules.pml"

chan STDIN;
Voter voter;
Report summary, sent;
int events, previous, kind, inView, block, extra;
int heights;
int heldAt[ANY_BLOCK];  /* for each block, the value of `heights` when the validator stored it */

#define holds(block) (heldAt[block] == heights)

inline startHeight(allowedBlock) {
  heights++;
  voter.allowed = allowedBlock;
  voter.hasPrepared = false;
  setReport(voter.known, false, NO_BLOCK, 0)
}

inline require(condition) {
  if
  :: condition
  :: else -> printf("refused event %d\n", events); goto done
  fi
}

init {
  do
  :: STDIN?kind; STDIN?inView; STDIN?block; STDIN?extra;
    inView = inView - 32; block = block - 32; extra = extra - 32;
    if
    :: kind == '.' -> printf("accepted %d events\n", events); break
    /* A validator begins an epoch. */
    :: kind == 'b' -> voter.view = 0; voter.hasSkipped = false; startHeight(ANY_BLOCK)
    /* A certificate or a NEW-VIEW has the majorities of `block` groups, out of `extra` groups. */
    :: kind == 'q' -> require(block >= quorum(extra))
    /* The validator holds the body of a block. */
    :: kind == 'h' -> heldAt[block] = heights
    :: kind == 'p' -> require(inView == voter.view && mayPrepare(voter, block)); prepare(voter)
    :: kind == 'c' -> require(mayCommit(voter, inView) && mayLock(holds(block))); commit(voter, inView, block)
    /* A COMMIT vote directly follows the record of its lock. */
    :: kind == 's' -> require(previous == 'c' && block == voter.known.lockBlock && inView == voter.known.lockView)
    /* A VIEW-CHANGE reports a lock on `block` from view `extra`. */
    :: kind == 'l' ->
      require(mayLeave(voter, inView));
      leave(voter, inView, sent);
      require(sent.lockBlock == block && sent.lockView == extra)
    /* A NEW-VIEW is one event for each of its VIEW-CHANGEs, and then the entry. */
    :: kind == 'r' -> summarize(summary, extra, block, inView)
    :: kind == 'e' -> require(mayEnter(voter, inView)); enter(voter, inView, allowedBy(summary)); setReport(summary, false, NO_BLOCK, 0)
    /* A PREPARE certificate moves the validator to its view. */
    :: kind == 'v' -> raiseView(voter, inView)
    /* The next height begins in the view in which this one became final. */
    :: kind == 'f' -> raiseView(voter, inView); startHeight((voter.view == inView -> ANY_BLOCK : NO_BLOCK))
    /* A recovery adopts a lock after either round, and skips the views up to `inView` after the first. */
    :: kind == 'a' -> require(isAboveLock(voter.known, inView) && mayLock(holds(block))); adoptLock(voter, block, inView)
    :: kind == 'j' -> rejoin(voter, inView)
    fi;
    previous = kind;
    events++
  od;
done:
  skip
}
