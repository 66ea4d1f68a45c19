/** A valid HorizontalPodAutoscaler. */

/** With the default metric. */
export const autoscaler = { apiVersion: "autoscaling/v2", kind: "HorizontalPodAutoscaler", spec: { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "a" }, maxReplicas: 3 } };

/** A metric that allows scaling to zero. */
export const external = { type: "External", external: { metric: { name: "m" }, target: { type: "Value", value: "1" } } };
