// SPDX-License-Identifier: GPL-3.0-or-later
pragma solidity 0.8.37;

/// @title Proofs that validators broke the rules of the consensus
interface IMisbehaviourRecords {
  /// @notice The kinds of offence. In each offence, a validator signed two conflicting messages, which an honest validator never does.
  enum Kind {
    TwoPrepares,
    TwoCommits,
    TwoProposals,
    Amnesia
  }

  /// @notice One recorded offence. Amnesia means that a validator signed a COMMIT, and then a VIEW-CHANGE that omits the committed block.
  /// For amnesia, `height` and `view_` are those of the COMMIT.
  struct Misbehaviour {
    bytes32 accused;
    Kind kind;
    uint64 epoch;
    uint64 height;
    uint64 view_;
    uint64 blockTime;
    bytes32 proofHash;
  }

  /// @notice A proof was recorded. Records are numbered from 1.
  event MisbehaviourRecorded(
    bytes32 indexed accused,
    uint256 indexed number,
    Kind kind,
    uint64 epoch,
    uint64 height,
    uint64 view_,
    bytes proof
  );

  /// @notice The caller is a contract. Validators verify a proof only if a transaction calls {record} directly.
  error NotATransaction();
  /// @notice The same misbehaviour is recorded already.
  error AlreadyRecorded(bytes32 id);

  /// @notice Records a proof (docs/spec/formats-ledger.md, "Proofs of misbehaviour").
  function record(bytes32 accused, Kind kind, uint64 epoch, uint64 height, uint64 view_, bytes calldata proof) external;

  /// @notice Returns the number of records.
  function count() external view returns (uint256);

  /// @notice Returns up to `max` records, oldest first, starting at the zero-based index `from`.
  function records(uint256 from, uint256 max) external view returns (Misbehaviour[] memory);
}
