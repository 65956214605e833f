- name: a device by a ResourceClaim
  pod: {devices: [gpu, nic]}
  refused: "uses DRA devices: gpu, nic"
- name: devices that are counted as an extended resource
  pod: {requests: {nvidia.com/gpu: 1}}
