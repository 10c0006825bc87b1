// SPDX-License-Identifier: GPL-3.0-or-later
pragma solidity 0.8.37;

/// @title The data records (paper, section 6.5, figure 3)
/// @notice Stores an owner's commitment to a dataset. The datasetId derives from the owner's address, so no other account can claim it.
/// Invariant: each datasetId has one permanent record, and therefore one encryption header.
/// If a second header were allowed, earlier buyers could decrypt it too, because re-encryption keys do not depend on the header.
interface IDataRecords {
  /// @notice All fields are zero if there is no record.
  struct DataRecord {
    address owner; // the pseudonym that signed the record
    uint256 datasetRoot; // commitment, a field element
    bytes32 headerHash; // SHA-256 of the encoded context and encryption header (ctx, C1, C2, C4)
    bytes32 ciphertextHash; // SHA-256 of the encrypted file
    uint64 ciphertextSize; // bytes
    uint64 recordedAt; // time of recording according to the owner, in Unix seconds
    uint64 blockTime; // Unix seconds of the block that includes the record
  }

  /// @notice A dataset was recorded.
  event DataRecorded(
    bytes32 indexed datasetId,
    address indexed owner,
    uint256 datasetRoot,
    bytes32 headerHash,
    bytes32 ciphertextHash,
    uint64 ciphertextSize,
    uint64 recordedAt
  );

  /// @notice The owner did not sign exactly these fields, on this chain, for this contract.
  error SignatureInvalid();
  /// @notice The signer has no valid enrolment as an owner.
  error OwnerNotLive(address owner);
  /// @notice The dataset is already recorded. Data that is encrypted with a new key needs a new datasetId.
  error DatasetAlreadyRecorded(bytes32 datasetId);
  /// @notice The root is zero or outside the scalar field.
  error DatasetRootInvalid(uint256 datasetRoot);
  /// @notice A hash is zero or the ciphertext is empty.
  error RecordInvalid();

  /// @notice Records a dataset. `owner` must have signed the EIP-712 struct `DataRecord`. Anyone may send the transaction.
  /// @param salt chosen by the owner. The datasetId is uint256(keccak256(abi.encode(owner, salt))) >> 8, so its first byte is zero.
  function record(
    bytes32 salt,
    address owner,
    uint256 datasetRoot,
    bytes32 headerHash,
    bytes32 ciphertextHash,
    uint64 ciphertextSize,
    uint64 recordedAt,
    bytes calldata signature
  ) external;

  /// @notice Returns the record of a dataset, from this contract or from the DataRecords contract that it replaced.
  function dataRecord(bytes32 datasetId) external view returns (DataRecord memory);

  /// @notice Returns the address of the contract that stores a dataset's record, or zero if there is no record.
  /// The dataset's identity contains this address.
  function holderOf(bytes32 datasetId) external view returns (address);

  /// @notice Returns the EIP-712 struct hash of a dataset's record, or 0 if there is none. Buyers of version 1 pass it to `accept`.
  function recordHash(bytes32 datasetId) external view returns (bytes32);
}
