/**
 * Loads asn1js at its first use. Validation is synchronous and can't await an `import()`; `require` in a
 * CommonJS file is the one lazy, synchronous load that Node and the bundler both follow.
 */
let asn1js;

exports.loadAsn1js = () => {
  asn1js ??= require("asn1js");
  return asn1js;
};
