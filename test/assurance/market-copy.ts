/**
 * Makes a copy of `TradeMarket` with assertions for solc's SMTChecker. The released contract is only read.
 *
 * The copy watches one arbitrary offer. `kept` is what the market took from balances for that offer, minus what it added to balances.
 * The invariant says that `kept` is the deposit while the offer is open, the deposit and the price while it is sold, and otherwise zero.
 * So each deposit and price is credited in full, and only once. The proof is an induction over the transactions: each function that
 * starts with the invariant ends with it. It holds for a new market, because `kept` is zero and there are no offers.
 * The proof assumes that no call comes from the zero address, and that balances stay below 2^200 wei.
 * The invariant says nothing about the amount that `withdraw` sends, or about the balance that it leaves.
 */

/** The invariant. It adds that a running offer's request exists, because nobody can then publish that request with another price. */
const ghosts = `
  uint256 private watched;
  int256 private kept;
  bytes32 private anyHash;

  function _invariant() private view returns (bool) {
    State state = _offers[watched].state;
    bytes32 requestId = _offers[watched].requestId;
    uint256 price = _requests[requestId].price;
    uint256 deposit = _requests[requestId].price / DEPOSITS_IN_PRICE;
    if (state != State.Open && state != State.Sold) return kept == 0;
    return _requests[requestId].buyer != address(0) && kept >= 0 && uint256(kept) == deposit + (state == State.Sold ? price : 0);
  }

  function _count(uint256 offerId, uint256 balanceBefore, uint256 balanceAfter) private {
    require(balanceBefore < 2 ** 200 && balanceAfter < 2 ** 200);
    if (offerId == watched) kept += int256(balanceBefore) - int256(balanceAfter);
  }
`;

/** Returns the copy. Throws if the source has changed in a way that this file does not know. */
export function addAssertions(source: string): string {
  return assertInvariant(countPayments(inlineStoragePointers(dropChecks(source))));
}

/** Drops checks that only read and can only revert. The copy therefore allows every transaction that the market allows. */
function dropChecks(source: string): string {
  return edit(source, [
    [/^ +(if \(request\.everyReading\) )?_require(Live|Words|Proof|Receipts|Readings)\(.*\n/gm, '', 10],
    [/^ +IDataRecords\.DataRecord memory held = .*\n.*NotYourDataset.*\n/gm, '', 1],
    // The checker cannot follow this call. It is the last statement, so a call back into the market is like a later transaction.
    [/^ +Address\.sendValue\(to, amount\);\n {2}}/gm, '  }', 1],
    // This function writes only the progress of proofs.
    [/^ {2}function proveReadings\(.*\n[\s\S]*?\n {2}}/gm, '  function proveReadings(Readings[] calldata) external {\n  }', 1],
    [/^ {2}function _(require(Live|Words|Proof|Receipts|Readings)|emitOffered)\([\s\S]*?\n {2}}/gm, '', 6],
    [/^ +(emit .*|_emitOffered\(offerId, made\);)\n/gm, '', 6],
    // The checker does not stop at a custom error.
    [/revert \w+\(.*\);/g, 'revert();', undefined],
    // Ids may be any value, so the proof does not rely on the hash function.
    [/keccak256\(abi\.encode(Packed)?\([^()]*(\(this\)[^()]*)?\)\)/g, 'anyHash', 3],
    // The checker encodes every imported library, and the constructor stores neither an offer nor a balance.
    [/^import {(Address|Bn254|ECDSA|EIP712)}.*\n|, EIP712(?=,)/gm, '', 5],
    [/^ {2}constructor\([\s\S]*?\n {2}}/gm, '  constructor() {\n    judge = msg.sender;\n  }', 1],
  ]);
}

/** The checker forgets a mapping's content when it is written through a pointer. So the copy names the entry at each use. */
function inlineStoragePointers(source: string): string {
  const inlined = source.replace(/^ {2}function [\s\S]*?\n {2}}$/gm, (body) => {
    let result = body.replace(/Offer storage held = (_onTime\(.*\));/, '$1;\n    Offer storage held = _offers[offerId];');
    for (;;) {
      const pointer = /^ +\w+ storage (\w+) = (.*);\n/m.exec(result);
      if (!pointer) return result;
      result = result.replace(pointer[0], '').replaceAll(new RegExp(`\\b${pointer[1]}\\.`, 'g'), `${pointer[2]}.`);
    }
  });
  return edit(inlined, [
    [/_end\(offerId, held, /g, '_end(offerId, ', 4],
    [/Offer storage held, State state/g, 'State state', 1],
    [/ returns \(Offer storage held\) {\n.*\n/g, ' {\n', 1],
    [/_dueAt\((held|_offers\[offerId\])\)/g, '_dueAt(offerId)', 3],
    [/_dueAt\(Offer storage held\)/g, '_dueAt(uint256 offerId)', 1],
    [/\bheld\.(?!dueAt = _dueAt)/g, '_offers[offerId].', undefined],
    // Of two assignments to one entry in a tuple, the checker loses one.
    [/\((_offers.*), (.*)\) = \((.*), (.*)\);/g, '$1 = $3; $2 = $4;', 4],
  ]);
}

/** Counts each change of a balance, by reading the balance before and after. Only `withdraw` changes one without an offer. */
function countPayments(source: string): string {
  const added = '{ uint256 before = $1; $1 += $2; _count(offerId, before, $1); }';
  const taken = '{ uint256 before = _balances[msg.sender] + msg.value; _take($1); _count(offerId, before, _balances[msg.sender]); }';
  return edit(source, [
    [/_balances\[.*?\] [-+]?= /g, '$&', 4],
    [/(_balances\[.*\]) \+= (.*);/g, added, 2],
    [/(?<!function )_take\((.*)\);/g, taken, 2],
  ]);
}

function assertInvariant(source: string): string {
  const step = /^( {2}function \w+\([^)]*\) external(?: payable)?(?: returns \(.*\))? {\n)([\s\S]*?)^ {2}}$/gm;
  return edit(source, [
    [step, '$1    require(msg.sender != address(0) && _invariant());\n$2    assert(_invariant());\n  }', 10],
    [/^ {2}constructor\(/gm, `${ghosts}\n$&`, 1],
  ]);
}

/** Applies each replacement, after checking how often its pattern occurs. */
export function edit(source: string, edits: readonly [pattern: RegExp, replacement: string, count: number | undefined][]): string {
  let result = source;
  for (const [pattern, replacement, count] of edits) {
    const found = result.match(pattern)?.length ?? 0;
    if (found !== (count ?? found)) throw new Error(`${pattern} occurs ${found} times, not ${count}`);
    result = result.replace(pattern, replacement);
  }
  return result;
}
