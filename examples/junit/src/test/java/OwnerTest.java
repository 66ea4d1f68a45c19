// Run with: quorate test-env -- mvn test
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OwnerTest {
  static final KubernetesClient client = new KubernetesClientBuilder().build();

  static void plane(String action, String body) {
    assertNotNull(client.raw("/test-plane/" + action, "POST", body));
  }

  static ConfigMap configMap(String name) {
    return new ConfigMapBuilder().withNewMetadata().withName(name).withNamespace("default").endMetadata().build();
  }

  /** This fails on any other cluster, before the test writes to it. */
  @BeforeEach
  void settled() {
    plane("settled", "{}");
  }

  @AfterEach
  void reset() {
    plane("reset", "{}");
  }

  @Test
  void dependentsAreDeletedWithTheirOwner() {
    ConfigMap owner = client.resource(configMap("owner")).create();
    ConfigMap owned = configMap("owned");
    owned.addOwnerReference(owner);
    client.resource(owned).create();
    client.resource(owner).delete();
    settled();
    assertNull(client.resource(owned).get());
  }

  @Test
  void injectedConflict() {
    ConfigMap owner = client.resource(configMap("owner")).create();
    plane("faults", "{\"fault\": \"conflict\", \"resource\": \"configmaps\", \"times\": 1}");
    assertEquals(409, assertThrows(KubernetesClientException.class, client.resource(owner)::update).getCode());
  }
}
