/** The response header that explains an APF wait. */
export const FLOW_HEADER = "x-quorate-flow";
