# The endpoint and the credentials come from the environment.
terraform {
  required_providers {
    aws = { source = "registry.terraform.io/hashicorp/aws" }
  }
}

provider "aws" {
  region                      = "us-east-1"
  skip_credentials_validation = true
  skip_requesting_account_id  = true
  skip_metadata_api_check     = true
}

resource "aws_dynamodb_table" "production" {
  name                        = "production"
  billing_mode                = "PAY_PER_REQUEST"
  hash_key                    = "id"
  stream_enabled              = true
  stream_view_type            = "NEW_AND_OLD_IMAGES"
  deletion_protection_enabled = true
  tags                        = { team = "shop" }

  dynamic "attribute" {
    for_each = ["id", "country", "town", "day"]
    content {
      name = attribute.value
      type = "S"
    }
  }

  global_secondary_index {
    name            = "by_place"
    projection_type = "ALL"
    dynamic "key_schema" {
      for_each = ["country", "town", "day"]
      content {
        attribute_name = key_schema.value
        key_type       = key_schema.value == "day" ? "RANGE" : "HASH"
      }
    }
  }

  ttl {
    attribute_name = "expires"
    enabled        = true
  }

  point_in_time_recovery {
    enabled                 = true
    recovery_period_in_days = 7
  }

  server_side_encryption {
    enabled = true
  }
}
