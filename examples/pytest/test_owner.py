"""Run with: quorate test-env -- pytest"""

import pytest
from kubernetes import client, config
from kubernetes.client.exceptions import ApiException


@pytest.fixture
def api():
    return config.new_client_from_config()


@pytest.fixture(autouse=True)
def plane(api):
    """Posts to /test-plane. Objects are reset after each test."""

    def post(action, body=None):
        url = f"{api.configuration.host}/test-plane/{action}"
        assert api.rest_client.pool_manager.request("POST", url, json=body).status == 200

    post("settled")  # This fails on any other cluster, before the test writes to it.
    yield post
    post("reset")


def test_dependents_are_deleted_with_their_owner(api, plane):
    core = client.CoreV1Api(api)
    owner = core.create_namespaced_config_map("default", {"metadata": {"name": "owner"}})
    owners = [{"apiVersion": "v1", "kind": "ConfigMap", "name": "owner", "uid": owner.metadata.uid}]
    core.create_namespaced_config_map("default", {"metadata": {"name": "owned", "ownerReferences": owners}})
    core.delete_namespaced_config_map("owner", "default")
    plane("settled")
    with pytest.raises(ApiException, match="404"):
        core.read_namespaced_config_map("owned", "default")


def test_injected_conflict(api, plane):
    core = client.CoreV1Api(api)
    owner = core.create_namespaced_config_map("default", {"metadata": {"name": "owner"}})
    plane("faults", {"fault": "conflict", "resource": "configmaps", "times": 1})
    with pytest.raises(ApiException, match="409"):
        core.replace_namespaced_config_map("owner", "default", owner)
