// SPDX-License-Identifier: GPL-3.0-or-later
pragma solidity 0.8.37;

/// @title BN254 operations that use the precompiles of EIP-196 and EIP-197
/// @notice The precompiles refuse points that are non-canonical, off their curve or outside the subgroup.
/// For such a point, the functions of this library return `false`.
library Bn254 {
  /// @notice The order r of the groups and of the scalar field.
  uint256 internal constant SCALAR_FIELD = 21888242871839275222246405745257275088548364400416034343698204186575808495617;
  /// @notice The order of the base field. The coordinates of a point are elements of this field.
  uint256 internal constant BASE_FIELD = 21888242871839275222246405745257275088696311157297823662689037894645226208583;

  /// @notice Returns whether (x, y) is a canonical point of G1 other than infinity. No subgroup check is needed, because the curve has
  /// cofactor 1.
  function isPoint(uint256 x, uint256 y) internal pure returns (bool) {
    if (x >= BASE_FIELD || y >= BASE_FIELD) return false;
    // Infinity is (0, 0), which does not satisfy y^2 = x^3 + 3.
    return mulmod(y, y, BASE_FIELD) == addmod(mulmod(mulmod(x, x, BASE_FIELD), x, BASE_FIELD), 3, BASE_FIELD);
  }

  /// @notice Returns whether `point` is a canonical point of G2 other than infinity.
  /// `point` is [x, y], and each coordinate has the imaginary part first.
  function isTwistPoint(uint256[2][2] calldata point) internal view returns (bool valid) {
    if (point[0][0] | point[0][1] | point[1][0] | point[1][1] == 0) return false;
    // Compute the pairing of infinity and this point. The precompile returns 1 for a valid point and fails for an invalid point.
    uint256[6] memory input;
    (input[2], input[3], input[4], input[5]) = (point[0][0], point[0][1], point[1][0], point[1][1]);
    uint256[1] memory output;
    assembly ('memory-safe') {
      valid := staticcall(gas(), 0x08, input, 0xc0, output, 0x20)
      valid := and(valid, mload(output))
    }
  }

  /// @notice Adds scalar * (x, y) to the point `sum`, in place. Returns false if a point is invalid.
  function addMultiple(uint256[2] memory sum, uint256 x, uint256 y, uint256 scalar) internal view returns (bool valid) {
    uint256[4] memory words;
    (words[0], words[1]) = (x, y);
    assembly ('memory-safe') {
      mstore(add(words, 0x40), scalar)
      valid := staticcall(gas(), 0x07, words, 0x60, words, 0x40)
      mcopy(add(words, 0x40), sum, 0x40)
      valid := and(staticcall(gas(), 0x06, words, 0x80, sum, 0x40), valid)
    }
  }

  /// @notice Takes four pairs of points, and returns whether the product of their pairings is one.
  function pairingIsOne(uint256[24] memory input) internal view returns (bool valid) {
    uint256[1] memory output;
    assembly ('memory-safe') {
      valid := staticcall(gas(), 0x08, input, 0x300, output, 0x20)
      valid := and(valid, mload(output))
    }
  }
}
