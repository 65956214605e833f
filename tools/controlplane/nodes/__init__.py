"""Real nodes for the control plane: stock kubelets with containerd and runc, in namespaces of this machine."""
