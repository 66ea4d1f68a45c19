/** A valid Job and CronJob. */

const template = { spec: { restartPolicy: "Never", containers: [{ name: "c", image: "i" }] } };

/** With a generated selector. */
export const job = { apiVersion: "batch/v1", kind: "Job", spec: { template } };

/** Hourly. */
export const cronJob = { apiVersion: "batch/v1", kind: "CronJob", spec: { schedule: "0 * * * *", jobTemplate: { spec: { template } } } };
