// SPDX-License-Identifier: GPL-3.0-or-later
pragma solidity 0.8.37;

import {DataRecords} from '../DataRecords.sol';
import {EntityRegistry} from '../EntityRegistry.sol';
import {IDataRecords} from '../interfaces/IDataRecords.sol';
import {IEntityRegistry} from '../interfaces/IEntityRegistry.sol';
import {vm} from './Cheatcodes.sol';
import {IdealVerifier} from './IdealVerifier.sol';

/// @notice Sets up a network with one owner, one consumer and one proxy.
/// The helper functions compute digests as docs/spec/formats-contracts.md specifies, without using the contracts' libraries.
/// The tests can therefore detect mistakes in those libraries.
abstract contract Scene {
  uint256 internal constant FIELD = 21888242871839275222246405745257275088548364400416034343698204186575808495617;
  uint256 internal constant PKG_KEY = 0xa1;
  uint256 internal constant OWNER_KEY = 0xa2;
  uint256 internal constant CONSUMER_KEY = 0xa3;
  uint256 internal constant PROXY_KEY = 0xa4;
  uint256 internal constant STRANGER_KEY = 0xa5;
  uint64 internal constant START = 1_800_000_000;
  uint128 internal constant PRICE = 10 ether;
  uint256 internal constant REQUIREMENT_HASH = 0x4e;
  bytes32 internal constant DATASET_SALT = 'dataset';
  uint256 internal constant ROOT = 0x4007;
  bytes internal constant HEADER = 'ctx, C1, C2, C4';
  bytes internal constant GRANT = 'grantCtx, t, n, proxies, K1, W, R';
  IEntityRegistry internal constant NO_REGISTRY = IEntityRegistry(address(0));
  IDataRecords internal constant NO_RECORDS = IDataRecords(address(0));

  // These hashes are computed in advance, because sha256 is an external call and `expectRevert` applies to the next external call.
  // Inside a test, `expectRevert` could otherwise apply to sha256 instead of the call under test.
  bytes32 internal immutable headerHash = sha256(HEADER);
  bytes32 internal immutable ciphertextHash = sha256('ciphertext');
  bytes32 internal immutable grantHash = sha256(GRANT);
  address internal immutable pkg = vm.addr(PKG_KEY);
  address internal immutable owner = vm.addr(OWNER_KEY);
  address internal immutable consumer = vm.addr(CONSUMER_KEY);
  address internal immutable proxy = vm.addr(PROXY_KEY);
  address internal immutable stranger = vm.addr(STRANGER_KEY);
  bytes32 internal immutable dataset = datasetIdOf(vm.addr(OWNER_KEY), DATASET_SALT);

  EntityRegistry internal registry;
  DataRecords internal records;
  IdealVerifier internal verifier;

  function setUp() public virtual {
    vm.warp(START);
    registry = new EntityRegistry(pkg, keccak256('parameters'), true, NO_REGISTRY);
    records = new DataRecords(registry, NO_RECORDS);
    verifier = new IdealVerifier();
    enrol(owner, 1);
    enrol(consumer, 2);
    enrol(proxy, 4);
    vm.deal(owner, 1000 ether);
    vm.deal(consumer, 1000 ether);
  }

  // Signatures

  function domainSeparator(address verifying) internal view returns (bytes32) {
    return
      keccak256(
        abi.encode(
          keccak256('EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)'),
          keccak256('Vouchsafe'),
          keccak256('1'),
          block.chainid,
          verifying
        )
      );
  }

  function signFor(address verifying, uint256 key, bytes32 structHash) internal view returns (bytes memory) {
    (uint8 v, bytes32 r, bytes32 s) = vm.sign(key, keccak256(abi.encodePacked(hex'1901', domainSeparator(verifying), structHash)));
    return abi.encodePacked(r, s, v);
  }

  // Registry and records

  function enrolmentOf(address pseudonym, uint32 roles, uint64 expiry) internal pure returns (IEntityRegistry.Enrolment memory) {
    return
      IEntityRegistry.Enrolment({
        pseudonym: pseudonym,
        requestKey: keccak256(abi.encode('request key', pseudonym)),
        messageKey: keccak256(abi.encode('message key', pseudonym)),
        roles: roles,
        expiry: expiry,
        secretCommitment: 0
      });
  }

  function signEnrolment(IEntityRegistry.Enrolment memory enrolment, uint256 key) internal view returns (bytes memory) {
    bytes32 typeHash = keccak256(
      'Enrolment(address pseudonym,bytes32 requestKey,bytes32 messageKey,uint32 roles,uint64 expiry,uint256 secretCommitment)'
    );
    return signFor(address(registry), key, keccak256(abi.encode(typeHash, enrolment)));
  }

  function enrol(address pseudonym, uint32 roles) internal {
    IEntityRegistry.Enrolment memory enrolment = enrolmentOf(pseudonym, roles, START + 365 days);
    registry.enrol(enrolment, signEnrolment(enrolment, PKG_KEY));
  }

  function datasetIdOf(address signer, bytes32 salt) internal pure returns (bytes32) {
    return bytes32(uint256(keccak256(abi.encode(signer, salt))) >> 8);
  }

  function recordStructHash(bytes32 datasetId, address signer, uint256 root) internal view returns (bytes32) {
    bytes32 typeHash = keccak256(
      'DataRecord(bytes32 datasetId,address owner,uint256 datasetRoot,bytes32 headerHash,bytes32 ciphertextHash,uint64 ciphertextSize,uint64 recordedAt)'
    );
    return keccak256(abi.encode(typeHash, datasetId, signer, root, headerHash, ciphertextHash, uint64(4096), START));
  }

  function record(bytes32 salt, uint256 key, uint256 root) internal {
    address signer = vm.addr(key);
    bytes memory signature = signFor(address(records), key, recordStructHash(datasetIdOf(signer, salt), signer, root));
    records.record(salt, signer, root, headerHash, ciphertextHash, 4096, START, signature);
  }
}
