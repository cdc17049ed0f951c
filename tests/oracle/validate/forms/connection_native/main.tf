resource "terraform_data" "winrm" {
  provisioner "remote-exec" {
    inline = ["true"]
    connection {
      type = "winrm"
      host = self.id
      https = true
      insecure = "true"
      use_ntlm = true
      cacert = "c"
    }
  }
}
resource "terraform_data" "proxy" {
  provisioner "remote-exec" {
    inline = ["true"]
    connection {
      host = self.id
      proxy_scheme = "http"
      proxy_host = self.id
      proxy_port = 1
      proxy_user_name = "u"
      proxy_user_password = "p"
    }
  }
}
