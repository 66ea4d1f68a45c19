/** Loads bottleneck at its first use, so that a start does not run it. */
exports.loadBottleneck = () => require("bottleneck");
