/** The APF debug paths: kube-apiserver's, and one with everything as JSON. */

const ROOT = "/debug/api_priority_and_fairness";

/** A line for each priority level. */
export const DUMP_LEVELS_PATH = `${ROOT}/dump_priority_levels`;
/** A line for each queue. */
export const DUMP_QUEUES_PATH = `${ROOT}/dump_queues`;
/** A line for each request that is queued or executing. */
export const DUMP_REQUESTS_PATH = `${ROOT}/dump_requests`;
/** All of it as JSON, for `quorate flow`. */
export const STATE_PATH = `${ROOT}/state`;
