/** Objects that the cases of several admission plugins share. */

/** A container with these requests and limits. */
export const container = (name: string, requests?: object, limits?: object, more = {}) => ({ name, image: "i", resources: { requests, limits }, ...more });

/** Makes an init container a sidecar. */
export const SIDECAR = { restartPolicy: "Always" };

/** A pod without a token volume. */
export const POD = { apiVersion: "v1", kind: "Pod", spec: { automountServiceAccountToken: false, containers: [{ name: "c", image: "i" }] } };

/** A claim of 2Gi without a class. */
export const CLAIM = { apiVersion: "v1", kind: "PersistentVolumeClaim", spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "2Gi" } } } };

/** A node. */
export const node = (name: string, labels: object, status: object) => ({ apiVersion: "v1", kind: "Node", metadata: { name, labels }, status });
