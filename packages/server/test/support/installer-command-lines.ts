/**
 * The kube-apiserver and etcd flags that installers write, with their values. Files are named below `$D`,
 * values that a user chooses are examples, and the addresses and ports to listen on are left to the test.
 */
const lines = (...parts: string[]) => parts.join(" ").trim().split(/\s+/);

const CREDENTIALS = `--client-ca-file=$D/ca.crt --tls-cert-file=$D/leaf.crt --tls-private-key-file=$D/leaf.key
  --service-account-key-file=$D/sa.pub --service-account-signing-key-file=$D/sa.key
  --kubelet-client-certificate=$D/leaf.crt --kubelet-client-key=$D/leaf.key
  --proxy-client-cert-file=$D/leaf.crt --proxy-client-key-file=$D/leaf.key
  --requestheader-client-ca-file=$D/front-proxy-ca.crt --requestheader-extra-headers-prefix=X-Remote-Extra-
  --requestheader-group-headers=X-Remote-Group --requestheader-username-headers=X-Remote-User
  --allow-privileged=true --kubelet-preferred-address-types=InternalIP,ExternalIP,Hostname
  --advertise-address=192.0.2.7`;
const ETCD = `--etcd-servers=https://127.0.0.1:2379 --etcd-cafile=$D/ca.crt --etcd-certfile=$D/leaf.crt
  --etcd-keyfile=$D/leaf.key`;
const ISSUER = "https://kubernetes.default.svc.cluster.local";
const SUITES = ["ECDSA", "RSA"]
  .flatMap((key) =>
    ["AES_256_GCM_SHA384", "AES_128_GCM_SHA256", "CHACHA20_POLY1305"].map(
      (cipher) => `TLS_ECDHE_${key}_WITH_${cipher}`,
    ),
  )
  .join();
const AUDIT_LOG =
  "--audit-log-path=$D/audit.log --audit-log-maxage=30 --audit-log-maxbackup=10 --audit-log-maxsize=100";
const KUBEADM = `--authorization-mode=Node,RBAC --enable-bootstrap-token-auth=true
  --service-account-issuer=${ISSUER}
  --requestheader-allowed-names=front-proxy-client --service-cluster-ip-range=10.96.0.0/12`;
const RANCHER = `--anonymous-auth=false --authorization-mode=Node,RBAC --cert-dir=$D/temporary-certs
  --enable-admission-plugins=NodeRestriction --kubelet-certificate-authority=$D/ca.crt --profiling=false
  --requestheader-allowed-names=system:auth-proxy --service-account-issuer=${ISSUER}
  --service-cluster-ip-range=10.43.0.0/16 --service-node-port-range=30000-32767 --storage-backend=etcd3
  --egress-selector-config-file=$D/egress.yaml --enable-aggregator-routing=true`;
const KAMAJI_PLUGINS = lines(`
  CertificateApproval CertificateSigning CertificateSubjectRestriction DefaultIngressClass
  DefaultStorageClass DefaultTolerationSeconds LimitRanger MutatingAdmissionWebhook NamespaceLifecycle
  PersistentVolumeClaimResize Priority ResourceQuota RuntimeClass ServiceAccount
  StorageObjectInUseProtection TaintNodesByCondition ValidatingAdmissionWebhook`);
const CIS_SUITES = lines(`
  TLS_AES_128_GCM_SHA256 TLS_AES_256_GCM_SHA384 TLS_CHACHA20_POLY1305_SHA256
  TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256
  TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384
  TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305 TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256
  TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA
  TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA
  TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384 TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305
  TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256 TLS_RSA_WITH_3DES_EDE_CBC_SHA TLS_RSA_WITH_AES_128_CBC_SHA
  TLS_RSA_WITH_AES_128_GCM_SHA256 TLS_RSA_WITH_AES_256_CBC_SHA TLS_RSA_WITH_AES_256_GCM_SHA384`);

/** By installer; each comment names where its flags are written. */
export const INSTALLER_COMMAND_LINES: Readonly<Record<string, readonly string[]>> = {
  // cmd/kubeadm/app/phases/controlplane/manifests.go
  kubeadm: lines(CREDENTIALS, ETCD, KUBEADM, "--enable-admission-plugins=NodeRestriction"),
  // pkg/daemons/control/server.go, and the line "Running kube-apiserver" of its log
  k3s: lines(
    CREDENTIALS,
    RANCHER,
    `--advertise-port=6443 --api-audiences=${ISSUER},k3s --etcd-servers=unix://kine.sock --insecure-port=0
     --feature-gates=JobTrackingWithFinalizers=true`,
  ),
  // The process listing in its CIS 1.9 self-assessment
  RKE2: lines(
    CREDENTIALS,
    ETCD,
    RANCHER,
    AUDIT_LOG,
    `--admission-control-config-file=$D/admission.yaml --audit-policy-file=$D/audit.yaml
     --api-audiences=${ISSUER},rke2 --enable-bootstrap-token-auth=true
     --encryption-provider-config=$D/encryption.yaml --tls-cipher-suites=${SUITES}`,
  ),
  // pkg/component/controller/apiserver.go
  k0s: lines(
    CREDENTIALS,
    ETCD,
    `--anonymous-auth=false --authorization-mode=Node,RBAC --enable-bootstrap-token-auth=true
     --requestheader-allowed-names=front-proxy-client --service-cluster-ip-range=10.96.0.0/12
     --tls-min-version=VersionTLS12 --service-account-issuer=https://kubernetes.default.svc
     --service-account-jwks-uri=https://kubernetes.default.svc/openid/v1/jwks --profiling=false --v=1
     --kubelet-certificate-authority=$D/ca.crt --enable-admission-plugins=NodeRestriction
     --egress-selector-config-file=$D/egress.yaml --tls-cipher-suites=${SUITES}
     --api-audiences=https://kubernetes.default.svc,system:konnectivity-server --endpoint-reconciler-type=none
     --shutdown-watch-termination-grace-period=10s`,
  ),
  // internal/app/machined/pkg/controllers/k8s/control_plane_final.go
  Talos: lines(
    CREDENTIALS,
    ETCD,
    AUDIT_LOG,
    `--admission-control-config-file=$D/admission.yaml --api-audiences=https://192.0.2.7:6443
     --enable-admission-plugins=NodeRestriction --requestheader-allowed-names=front-proxy-client
     --enable-bootstrap-token-auth=true --tls-min-version=VersionTLS13
     --encryption-provider-config=$D/encryption.yaml --audit-policy-file=$D/audit.yaml --profiling=false
     --service-account-issuer=https://192.0.2.7:6443 --service-cluster-ip-range=10.96.0.0/12
     --authentication-config=$D/authentication.yaml --authorization-config=$D/authorization.yaml`,
  ),
  // internal/builders/controlplane/deployment.go, with the default admission plugins of a TenantControlPlane
  Kamaji: lines(
    CREDENTIALS,
    ETCD,
    KUBEADM,
    "--etcd-compaction-interval=0 --etcd-prefix=/default_tenant --egress-selector-config-file=$D/egress.yaml",
    `--enable-admission-plugins=${KAMAJI_PLUGINS}`,
  ),
  // pkg/component/apiserver/deployment.go and pkg/component/kubernetes/apiserver/deployment.go
  Gardener: lines(
    CREDENTIALS,
    ETCD,
    `--http2-max-streams-per-connection=1000 --livez-grace-period=1m --profiling=false
     --shutdown-delay-duration=15s --tls-cipher-suites=${SUITES} --max-requests-inflight=400
     --max-mutating-requests-inflight=200 --vmodule=httplog=3 --v=2 --watch-cache-sizes=secrets#500
     --api-audiences=kubernetes --enable-aggregator-routing=true --enable-bootstrap-token-auth=true
     --etcd-servers-overrides=/events#https://etcd-events-client:2379 --external-hostname=api.example.com
     --default-not-ready-toleration-seconds=300 --default-unreachable-toleration-seconds=300
     --event-ttl=1h0m0s
     --runtime-config=apps/v1=false,autoscaling/v2=false,batch/v1=false,discovery.k8s.io/v1=false
     --runtime-config=policy/v1=false,storage.k8s.io/v1/csinodes=false
     --service-account-issuer=https://api.example.com --service-account-issuer=https://old.example.com
     --service-account-extend-token-expiration=false --service-account-max-token-expiration=720h0m0s
     --service-cluster-ip-range=100.64.0.0/13 --token-auth-file=$D/tokens.csv
     --tls-sni-cert-key=$D/leaf.crt,$D/leaf.key:api.example.com --egress-selector-config-file=$D/egress.yaml`,
  ),
  // kubeadm's, with what section 1.2 of the CIS Kubernetes Benchmark asks for
  CIS: lines(
    CREDENTIALS,
    ETCD,
    KUBEADM,
    AUDIT_LOG,
    `--anonymous-auth=false --kubelet-certificate-authority=$D/ca.crt --profiling=false --request-timeout=300s
     --enable-admission-plugins=DenyServiceExternalIPs,EventRateLimit,AlwaysPullImages,NodeRestriction
     --admission-control-config-file=$D/admission.yaml --service-account-lookup=true
     --service-account-extend-token-expiration=false --encryption-provider-config=$D/encryption.yaml
     --tls-cipher-suites=${CIS_SUITES}`,
  ),
};

const MEMBER = `--name=cp1 --data-dir=$D/etcd --listen-client-urls=https://$CLIENT
  --advertise-client-urls=https://$CLIENT --listen-peer-urls=https://$PEER
  --initial-advertise-peer-urls=https://$PEER --client-cert-auth=true --cert-file=$D/leaf.crt
  --key-file=$D/leaf.key --trusted-ca-file=$D/ca.crt --peer-client-cert-auth=true
  --peer-cert-file=$D/leaf.crt --peer-key-file=$D/leaf.key --peer-trusted-ca-file=$D/ca.crt`;
const FIRST = "--initial-cluster=cp1=https://$PEER";
const KUBEADM_ETCD = `${FIRST} --snapshot-count=10000 --listen-metrics-urls=http://$METRICS
  --feature-gates=InitialCorruptCheck=true --watch-progress-notify-interval=5s`;

/** etcd's, by installer. `$CLIENT`, `$PEER`, `$METRICS` and `$HTTP` are addresses with a port. */
export const ETCD_COMMAND_LINES: Readonly<Record<string, readonly string[]>> = {
  // cmd/kubeadm/app/phases/etcd/local.go, with what section 2 of the CIS benchmark asks for
  "kubeadm and CIS": lines(MEMBER, KUBEADM_ETCD, "--auto-tls=false --peer-auto-tls=false"),
  "k3s and RKE2": ["--config-file=$D/rancher-etcd.yaml"],
  // pkg/component/controller/etcd.go
  k0s: lines(
    MEMBER,
    `--tls-min-version=TLS1.2 --log-level=info --enable-pprof=false --cipher-suites=${SUITES}
     --auth-token=jwt,pub-key=$D/jwt.pub,priv-key=$D/jwt.key,sign-method=RS512,ttl=10m`,
  ),
  // internal/app/machined/pkg/system/services/etcd.go
  Talos: lines(
    MEMBER,
    FIRST,
    `--initial-cluster-state=new --auto-tls=false --peer-auto-tls=false
     --experimental-initial-corrupt-check=true --experimental-watch-progress-notify-interval=5s
     --experimental-compact-hash-check-enabled=true`,
  ),
  // The StatefulSet of the chart kamaji-etcd
  Kamaji: lines(
    MEMBER,
    FIRST,
    `--initial-cluster-state=new --initial-cluster-token=kamaji --listen-metrics-urls=http://$METRICS
     --auto-compaction-mode=periodic --auto-compaction-retention=5m --snapshot-count=10000
     --quota-backend-bytes=8589934592`,
  ),
  Gardener: ["--config-file=$D/gardener-etcd.yaml"],
};

const TRANSPORT = {
  "cert-file": "$D/leaf.crt",
  "key-file": "$D/leaf.key",
  "client-cert-auth": true,
  "trusted-ca-file": "$D/ca.crt",
};
const MEMBER_FILE = {
  name: "cp1",
  "data-dir": "$D/etcd",
  "listen-client-urls": "https://$CLIENT",
  "advertise-client-urls": "https://$CLIENT",
  "listen-peer-urls": "https://$PEER",
  "initial-advertise-peer-urls": "https://$PEER",
  "initial-cluster": "cp1=https://$PEER",
  "initial-cluster-state": "new",
};

/** The configuration files that etcd's command lines name. */
export const ETCD_FILES: Readonly<Record<string, object>> = {
  // ETCDConfig in pkg/daemons/executor/executor.go
  "rancher-etcd.yaml": {
    ...MEMBER_FILE,
    "client-transport-security": TRANSPORT,
    "peer-transport-security": TRANSPORT,
    "listen-client-http-urls": "https://$HTTP",
    "listen-metrics-urls": "http://$METRICS",
    "election-timeout": 5000,
    "heartbeat-interval": 500,
    "snapshot-count": 10000,
    logger: "zap",
    "log-outputs": ["stderr"],
    "socket-options": { "reuse-address": true, "reuse-port": true },
    "experimental-initial-corrupt-check": true,
    "experimental-watch-progress-notify-interval": 5_000_000_000,
  },
  // The ConfigMap of etcd-druid, as its sidecar hands it to etcd
  "gardener-etcd.yaml": {
    ...MEMBER_FILE,
    "client-transport-security": { ...TRANSPORT, "auto-tls": false },
    "peer-transport-security": { ...TRANSPORT, "auto-tls": false },
    "initial-cluster-token": "etcd-cluster",
    metrics: "extensive",
    "snapshot-count": 75000,
    "enable-v2": false,
    "quota-backend-bytes": 8589934592,
    "auto-compaction-mode": "periodic",
    "auto-compaction-retention": "30m",
  },
};

const CONFIG = "apiserver.config.k8s.io/v1";

/** The configuration files that they name. */
export const CONFIGURATION_FILES: Readonly<Record<string, object>> = {
  "audit.yaml": { apiVersion: "audit.k8s.io/v1", kind: "Policy", rules: [{ level: "Metadata" }] },
  "authentication.yaml": {
    apiVersion: CONFIG,
    kind: "AuthenticationConfiguration",
    anonymous: { enabled: false },
  },
  "authorization.yaml": {
    apiVersion: CONFIG,
    kind: "AuthorizationConfiguration",
    authorizers: [
      { type: "Node", name: "node" },
      { type: "RBAC", name: "rbac" },
    ],
  },
  "encryption.yaml": {
    apiVersion: CONFIG,
    kind: "EncryptionConfiguration",
    resources: [
      {
        resources: ["secrets"],
        providers: [{ secretbox: { keys: [{ name: "a", secret: btoa("k".repeat(32)) }] } }],
      },
    ],
  },
  "egress.yaml": {
    apiVersion: "apiserver.k8s.io/v1beta1",
    kind: "EgressSelectorConfiguration",
    egressSelections: [
      {
        name: "cluster",
        connection: { proxyProtocol: "GRPC", transport: { uds: { udsName: "$D/konnectivity.sock" } } },
      },
    ],
  },
  "admission.yaml": {
    apiVersion: CONFIG,
    kind: "AdmissionConfiguration",
    plugins: [
      {
        name: "PodSecurity",
        configuration: {
          apiVersion: "pod-security.admission.config.k8s.io/v1",
          kind: "PodSecurityConfiguration",
          defaults: { enforce: "baseline" },
        },
      },
      {
        name: "EventRateLimit",
        configuration: {
          apiVersion: "eventratelimit.admission.k8s.io/v1alpha1",
          kind: "Configuration",
          limits: [{ type: "Server", qps: 50, burst: 100 }],
        },
      },
    ],
  },
};
