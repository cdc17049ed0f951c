# Denies AWS security groups that open port 22 to the internet.
apiVersion: ashlar.dev/v1alpha1
kind: PlanPolicy
metadata:
  name: no-open-ssh
spec:
  rules:
    - name: inline-rules
      effect: Deny
      changes: {types: [aws_security_group, aws_default_security_group], actions: [create, update]}
      expression: >-
        !isUnknown(change.after.ingress) && change.after.ingress.exists(rule,
          (rule.protocol in ['-1', 'all'] || (rule.from_port <= 22 && rule.to_port >= 22)) &&
          [rule.cidr_blocks, rule.ipv6_cidr_blocks].exists(cidrs,
            cidrs != null && cidrs.exists(cidr, cidr.endsWith('/0'))))
      message: Port 22 must not be open to the internet.
    # A new group without inline rules also has an unknown `ingress`, so a person reviews it instead.
    - name: unknown-rules
      effect: RequireApproval
      changes: {types: [aws_security_group, aws_default_security_group], actions: [create, update]}
      expression: isUnknown(change.after.ingress)
      message: The ingress rules are not known until the apply.
    - name: separate-rules
      effect: Deny
      changes: {types: [aws_security_group_rule], actions: [create, update]}
      expression: >-
        change.after.type == 'ingress' &&
        (change.after.protocol in ['-1', 'all'] || (change.after.from_port <= 22 && change.after.to_port >= 22)) &&
        [change.after.cidr_blocks, change.after.ipv6_cidr_blocks].exists(cidrs,
          cidrs != null && cidrs.exists(cidr, cidr.endsWith('/0')))
      message: Port 22 must not be open to the internet.
    - name: vpc-rules
      effect: Deny
      changes: {types: [aws_vpc_security_group_ingress_rule], actions: [create, update]}
      expression: >-
        (change.after.ip_protocol in ['-1', 'all'] || (change.after.from_port <= 22 && change.after.to_port >= 22)) &&
        [change.after.cidr_ipv4, change.after.cidr_ipv6].exists(cidr, cidr != null && cidr.endsWith('/0'))
      message: Port 22 must not be open to the internet.
