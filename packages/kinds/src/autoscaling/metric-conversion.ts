/**
 * Metrics of a HorizontalPodAutoscaler in the form of autoscaling/v1 (flat, kept in annotations) and of v2.
 * Results hold undefined for what is absent; the caller normalises them.
 */
import type * as v1 from "@quorate/schema/api/autoscaling/v1";
import type * as v2 from "@quorate/schema/api/autoscaling/v2";

/** A metric of the spec, v2 to v1. */
export function metricSpecToV1(metric: v2.MetricSpec): v1.MetricSpec {
  const { type, object, pods, resource, containerResource, external } = metric;
  const flatten = ({ name, target }: v2.ResourceMetricSource) => ({
    name,
    targetAverageUtilization: target.averageUtilization,
    targetAverageValue: target.averageValue,
  });
  return {
    type,
    object: object && {
      target: object.describedObject,
      metricName: object.metric.name,
      selector: object.metric.selector,
      targetValue: object.target.value ?? "0",
      averageValue: object.target.averageValue,
    },
    pods: pods && {
      metricName: pods.metric.name,
      selector: pods.metric.selector,
      targetAverageValue: pods.target.averageValue ?? "0",
    },
    resource: resource && flatten(resource),
    containerResource: containerResource && {
      ...flatten(containerResource),
      container: containerResource.container,
    },
    external: external && {
      metricName: external.metric.name,
      metricSelector: external.metric.selector,
      targetValue: external.target.value,
      targetAverageValue: external.target.averageValue,
    },
  };
}

/** A metric of the spec, v1 to v2. The type of a target follows from which values it has. */
export function metricSpecToV2(metric: v1.MetricSpec, dropsZero: boolean): v2.MetricSpec {
  const { type, object, pods, resource, containerResource, external } = metric;
  const nest = ({ name, targetAverageUtilization, targetAverageValue }: v1.ResourceMetricSource) => ({
    name,
    target: {
      type: targetAverageUtilization === undefined ? "AverageValue" : "Utilization",
      averageValue: targetAverageValue,
      averageUtilization: targetAverageUtilization,
    },
  });
  return {
    type,
    object: object && {
      describedObject: object.target,
      metric: { name: object.metricName, selector: object.selector },
      target: {
        type: object.averageValue ? "AverageValue" : "Value",
        value:
          dropsZero && object.averageValue && object.targetValue === "0" ? undefined : object.targetValue,
        averageValue: object.averageValue,
      },
    },
    pods: pods && {
      metric: { name: pods.metricName, selector: pods.selector },
      target: { type: "AverageValue", averageValue: pods.targetAverageValue },
    },
    resource: resource && nest(resource),
    containerResource: containerResource && {
      ...nest(containerResource),
      container: containerResource.container,
    },
    external: external && {
      metric: { name: external.metricName, selector: external.metricSelector },
      target: {
        type: external.targetValue ? "Value" : "AverageValue",
        value: external.targetValue,
        averageValue: external.targetAverageValue,
      },
    },
  };
}

/** A metric of the status, v2 to v1. */
export function metricStatusToV1(metric: v2.MetricStatus): v1.MetricStatus {
  const { type, object, pods, resource, containerResource, external } = metric;
  const flatten = ({ name, current }: v2.ResourceMetricStatus) => ({
    name,
    currentAverageUtilization: current.averageUtilization,
    currentAverageValue: current.averageValue ?? "0",
  });
  return {
    type,
    object: object && {
      target: object.describedObject,
      metricName: object.metric.name,
      selector: object.metric.selector,
      currentValue: object.current.value ?? "0",
      averageValue: object.current.averageValue,
    },
    pods: pods && {
      metricName: pods.metric.name,
      selector: pods.metric.selector,
      currentAverageValue: pods.current.averageValue ?? "0",
    },
    resource: resource && flatten(resource),
    containerResource: containerResource && {
      ...flatten(containerResource),
      container: containerResource.container,
    },
    external: external && {
      metricName: external.metric.name,
      metricSelector: external.metric.selector,
      currentValue: external.current.value ?? "0",
      currentAverageValue: external.current.averageValue,
    },
  };
}

/** A metric of the status, v1 to v2. */
export function metricStatusToV2(metric: v1.MetricStatus): v2.MetricStatus {
  const { type, object, pods, resource, containerResource, external } = metric;
  const nest = ({ name, currentAverageValue, currentAverageUtilization }: v1.ResourceMetricStatus) => ({
    name,
    current: { averageValue: currentAverageValue, averageUtilization: currentAverageUtilization },
  });
  return {
    type,
    object: object && {
      metric: { name: object.metricName, selector: object.selector },
      current: { value: object.currentValue, averageValue: object.averageValue },
      describedObject: object.target,
    },
    pods: pods && {
      metric: { name: pods.metricName, selector: pods.selector },
      current: { averageValue: pods.currentAverageValue },
    },
    resource: resource && nest(resource),
    containerResource: containerResource && {
      ...nest(containerResource),
      container: containerResource.container,
    },
    external: external && {
      metric: { name: external.metricName, selector: external.metricSelector },
      current: { value: external.currentValue, averageValue: external.currentAverageValue },
    },
  };
}
