// SPDX-License-Identifier: GPL-3.0-or-later
pragma solidity 0.8.37;

/// @title The data records (section 6.5 and figure 3 of the paper cited in docs/spec/encryption.md)
/// @notice Stores an owner's commitment to a dataset. The commitment is a hash of the data.
/// The datasetId is derived from the owner's address, so no other account can record a dataset with that id.
/// Invariant: each datasetId has one permanent record, and therefore only one header (the ciphertext with the dataset's key).
/// A buyer's re-encryption key works for any header of the dataset. If a second header were allowed, earlier buyers could decrypt it too.
interface IDataRecords {
  /// @notice All fields are zero if there is no record.
  struct DataRecord {
    address owner; // the pseudonym that signed the record
    uint256 datasetRoot; // the commitment: the root of the dataset's hash tree, an element of the scalar field
    bytes32 headerHash; // SHA-256 of the encoded context and encryption header (ctx, C1, C2, C4)
    bytes32 ciphertextHash; // SHA-256 of the encrypted file
    uint64 ciphertextSize; // size of the encrypted file, in bytes
    uint64 recordedAt; // time of recording according to the owner, in Unix seconds
    uint64 blockTime; // time of the block that includes the record, in Unix seconds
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

  /// @notice The signature is not the owner's, or it was made for other fields, another chain or another contract.
  error SignatureInvalid();
  /// @notice The signer has no valid enrolment as an owner.
  error OwnerNotLive(address owner);
  /// @notice The dataset is already recorded. To record the same data with a new encryption key, use a new datasetId.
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
  /// This address is part of the dataset's identity, the text that serves as the dataset's public key.
  function holderOf(bytes32 datasetId) external view returns (address);

  /// @notice Returns the EIP-712 struct hash of a dataset's record, or 0 if there is no record.
  /// In the market of version 1, buyers pass this hash to `accept`.
  function recordHash(bytes32 datasetId) external view returns (bytes32);
}
