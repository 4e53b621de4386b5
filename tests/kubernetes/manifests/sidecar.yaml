# A web server that responds with its name, and a proxy without an agent.
apiVersion: v1
kind: Pod
metadata: {name: "@name@"}
spec:
  serviceAccountName: "@name@"
  securityContext: @pod_security@
  volumes:
    - {name: tmp, emptyDir: {}}
    - {name: ca, configMap: {name: praetor-server-ca}}
  containers:
    - name: sidecar
      image: localhost/sidecar:test
      imagePullPolicy: Never
      securityContext: @container_security@
      volumeMounts: [{name: tmp, mountPath: /tmp}, {name: ca, mountPath: /ca}]
      command:
        - busybox
        - sh
        - -ec
        - |
          echo @name@ >/tmp/index.html
          busybox httpd -p 127.0.0.1:8080 -h /tmp
          account=/var/run/secrets/kubernetes.io/serviceaccount
          exec dataplane -servers=praetor-server -ca-file=/ca/ca.crt \
            -tls-server-name=server.dc1.consul -auth-method=pods \
            -bearer-token-file=$account/token -bootstrap=/tmp/envoy.json \
            -node=node1-virtual -proxy-id=@name@-proxy \
            -- /bin/envoy --concurrency 1 --disable-hot-restart -l warn
