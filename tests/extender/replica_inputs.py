"""The policy and the pending pod with which tests start a whole replica."""

from tests.raw import raw_pod

POLICY = """
apiVersion: bayplan.dev/v1alpha1
kind: Policy
enforce: ["*"]
signals:
  resources:
    cpu: {node: q, age: q, additive: true}
buoyancy: {maxRefusedNodes: 100%}
"""
OWN = "bayplan-system"
PENDING = raw_pod("web-0", node=None)
