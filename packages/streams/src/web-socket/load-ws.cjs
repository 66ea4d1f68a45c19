/** Loads ws at its first use, so that a start does not run it. */
exports.loadWs = () => require("ws");
