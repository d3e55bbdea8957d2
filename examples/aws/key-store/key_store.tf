# Adds a second HSM, a CloudHSM key store, and a KMS key to the cluster in main.tf.
# Add this file after you activate the cluster and create the crypto user kmsuser.

variable "kmsuser_password" {
  type      = string
  sensitive = true
}

resource "aws_cloudhsm_v2_hsm" "second" {
  cluster_id = aws_cloudhsm_v2_cluster.main.cluster_id
  subnet_id  = aws_subnet.private[1].id
}

resource "aws_kms_custom_key_store" "main" {
  custom_key_store_name    = "example"
  cloud_hsm_cluster_id     = aws_cloudhsm_v2_hsm.second.cluster_id
  key_store_password       = var.kmsuser_password
  trust_anchor_certificate = file("customerCA.crt")
}

# The provider can't connect a key store, so these commands do it with the simulated AWS CLI.
# They need HSM_DOJO_STATE.
resource "terraform_data" "connection" {
  input      = aws_kms_custom_key_store.main.id
  depends_on = [aws_cloudhsm_v2_hsm.first]

  provisioner "local-exec" {
    command = <<-SHELL
      set -e
      kms() { hsm-dojo aws kms "$@" --custom-key-store-id ${self.input} --output text; }
      state() { kms describe-custom-key-stores --query 'CustomKeyStores[0].ConnectionState'; }
      kms connect-custom-key-store
      while [ "$(state)" = CONNECTING ]; do sleep 1; done
      [ "$(state)" = CONNECTED ]
    SHELL
  }

  # A key store can't be deleted until its keys' waiting period is over, so skip ahead.
  provisioner "local-exec" {
    when    = destroy
    command = <<-SHELL
      set -e
      echo 'sleep 7d' | hsm-dojo
      hsm-dojo aws kms disconnect-custom-key-store --custom-key-store-id ${self.input}
    SHELL
  }
}

resource "aws_kms_key" "main" {
  custom_key_store_id     = terraform_data.connection.output
  deletion_window_in_days = 7
}
