// SPDX-License-Identifier: GPL-3.0-or-later
pragma solidity 0.8.37;

import {Authorities} from '../Authorities.sol';
import {IAuthorities} from '../interfaces/IAuthorities.sol';
import {vm} from './Cheatcodes.sol';

/// @notice Signs calls with the keys of 16 companies. The companies are numbered in ascending order of their addresses.
/// Each parameter named `set` is a bit mask, in which bit i selects company i.
abstract contract Majority {
  uint256 internal constant COMPANIES = 16;
  uint256 internal constant THREE = 0x07;
  uint256 internal constant FIVE = 0x1f;

  Authorities internal authorities;
  uint256[COMPANIES] private _keys;

  constructor() {
    for (uint256 i = 0; i < COMPANIES; i++) {
      _keys[i] = 0xc0 + i;
      for (uint256 k = i; k > 0 && vm.addr(_keys[k]) < vm.addr(_keys[k - 1]); k--) (_keys[k], _keys[k - 1]) = (_keys[k - 1], _keys[k]);
    }
  }

  function sizeOf(uint256 set) internal pure returns (uint256 size) {
    for (; set != 0; set >>= 1) size += set & 1;
  }

  function isMajority(uint256 signers, uint256 members) internal pure returns (bool) {
    return signers & ~members == 0 && 2 * sizeOf(signers) > sizeOf(members);
  }

  function keysOf(uint256 set) internal view returns (uint256[] memory keys) {
    keys = new uint256[](sizeOf(set));
    uint256 found;
    for (uint256 i = 0; i < COMPANIES; i++) if ((set >> i) & 1 == 1) keys[found++] = _keys[i];
  }

  function accountsOf(uint256 set) internal view returns (address[] memory accounts) {
    uint256[] memory keys = keysOf(set);
    accounts = new address[](keys.length);
    for (uint256 i = 0; i < keys.length; i++) accounts[i] = vm.addr(keys[i]);
  }

  function digestOf(IAuthorities.Call memory made) internal view returns (bytes32) {
    bytes32 domainType = keccak256('EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)');
    bytes32 domain = keccak256(abi.encode(domainType, keccak256('Vouchsafe'), keccak256('3'), block.chainid, authorities));
    bytes32 callType = keccak256('Call(address target,uint256 value,bytes data,uint64 until)');
    bytes32 structHash = keccak256(abi.encode(callType, made.target, made.value, keccak256(made.data), made.until));
    return keccak256(abi.encodePacked(hex'1901', domain, structHash));
  }

  function signedBy(uint256 set, IAuthorities.Call memory made) internal view returns (bytes[] memory signatures) {
    uint256[] memory keys = keysOf(set);
    signatures = new bytes[](keys.length);
    for (uint256 i = 0; i < keys.length; i++) {
      (uint8 v, bytes32 r, bytes32 s) = vm.sign(keys[i], digestOf(made));
      signatures[i] = abi.encodePacked(r, s, v);
    }
  }

  function callTo(address target, bytes memory data) internal view returns (IAuthorities.Call memory) {
    return IAuthorities.Call(target, 0, data, uint64(block.timestamp) + 1 days);
  }

  function changeCall(uint64 number, uint256 next, bytes32 previousFile, bytes32 file) internal view returns (IAuthorities.Call memory) {
    bytes memory shares = new bytes(192 + 240 * sizeOf(next));
    for (uint256 i = 0; i < shares.length; i++) shares[i] = 0x5a;
    return callTo(address(authorities), abi.encodeCall(IAuthorities.change, (number, accountsOf(next), shares, previousFile, file)));
  }

  function makeBy(uint256 set, IAuthorities.Call memory made) internal {
    authorities.make(made, signedBy(set, made));
  }

  function tryMake(IAuthorities.Call memory made, bytes[] memory signatures) internal returns (bool ran) {
    (ran, ) = address(authorities).call(abi.encodeCall(IAuthorities.make, (made, signatures)));
  }
}
