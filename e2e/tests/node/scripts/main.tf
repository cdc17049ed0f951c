# read-file.sh runs only if its executable bit survives the way from git.
data "external" "during_plan" {
  program = ["${path.module}/read-file.sh", "${path.module}/message.txt"]
}

resource "terraform_data" "writer" {
  provisioner "local-exec" {
    command = "echo written by $(id -u) > message.txt"
  }
}

data "external" "during_apply" {
  program    = ["${path.module}/read-file.sh", "${path.module}/message.txt"]
  depends_on = [terraform_data.writer]
}

output "during_plan" {
  value = data.external.during_plan.result.text
}

output "during_apply" {
  value = data.external.during_apply.result.text
}
