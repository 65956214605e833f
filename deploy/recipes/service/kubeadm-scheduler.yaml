# What to add to kubeadm's ClusterConfiguration (ConfigMap kubeadm-config in kube-system), so that kube-scheduler reads the
# configuration beside this file, also after an upgrade. kubeadm's own flags stay as they are.
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
scheduler:
  extraArgs:
  - name: config
    value: /etc/kubernetes/bayplan/scheduler.yaml
  extraVolumes:
  - name: bayplan
    hostPath: /etc/kubernetes/bayplan
    mountPath: /etc/kubernetes/bayplan
    readOnly: true
    pathType: Directory
