---
argument_specs:
  main:
    short_description: An rsyslog that sends the journal and the logs of containers to a log server
    description:
      - With C(plainkube_log_server), runs the distribution's rsyslog with a unit and a configuration of its own. Without, removes both.
      - Lines wait on the disk while the server is down. See C(docs/logs.md).
    options:
      log_shipping_queue_mib:
        type: int
        default: 1024
        # +syntax: 16..1048576
        description: Disk space in MiB for lines that the server has not taken yet, at least 16. The queue can exceed it by 128 MiB.
      log_shipping_audit:
        type: bool
        default: false
        description: Whether control-plane hosts also send the audit log of the API. Requires TLS.
      log_shipping_ca:
        type: str
        default: ""
        # +syntax: controller_path?
        description: Absolute path on the controller of the CA that signed the server's certificate. By default, the CAs that the host trusts.
      log_shipping_server_name:
        type: str
        default: ""
        # +syntax: host?
        description: The DNS name in the server's certificate. By default the host in C(plainkube_log_server).
      log_shipping_certificate:
        type: str
        default: ""
        # +syntax: controller_path?
        description: Absolute path on the controller of a client certificate, for a server that requires one.
      log_shipping_certificate_key:
        type: str
        default: ""
        # +syntax: controller_path?
        description: Absolute path on the controller of the client certificate's key.
