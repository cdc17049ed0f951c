title: A sensitive for_each in each kind of dynamic block.
steps:
- name: create
  files:
    versions.tf: |
      terraform {
        required_providers {
          kiln = { source = "forge.test/studio/kiln" }
          kilnv5 = { source = "forge.test/studio/kilnv5" }
        }
      }
    main.tf: |
      resource "kiln_rack" "single" {
        name = "single"
        dynamic "frame" {
          for_each = sensitive(["a"])
          content {
            material = frame.value
          }
        }
      }
      resource "kiln_rack" "list" {
        name = "list"
        dynamic "bar" {
          for_each = sensitive(["a"])
          content {
            key = bar.value
          }
        }
      }
      resource "kiln_rack" "constant" {
        name = "constant"
        dynamic "bar" {
          for_each = sensitive({ a = 1 })
          content {
            key = "k"
            clip { size = 1 }
          }
        }
      }
      resource "kiln_rack" "set" {
        name = "set"
        dynamic "peg" {
          for_each = sensitive(toset(["a"]))
          content {
            key = peg.value
          }
        }
      }
      resource "kiln_rack" "element" {
        name = "element"
        dynamic "bar" {
          for_each = [sensitive("a")]
          content {
            key = bar.value
          }
        }
      }
      resource "kiln_rack" "nested" {
        name = "nested"
        dynamic "bar" {
          for_each = sensitive(["a"])
          content {
            key = "k"
            dynamic "clip" {
              for_each = [1]
              content {
                size = clip.value
              }
            }
          }
        }
      }
      resource "kiln_rack" "empty" {
        name = "empty"
        dynamic "bar" {
          for_each = sensitive([])
          content {
            key = bar.value
          }
        }
      }
      resource "kiln_rack" "mixed" {
        name = "mixed"
        bar { key = "s" }
        dynamic "bar" {
          for_each = sensitive(["a"])
          content {
            key = bar.value
          }
        }
      }
      resource "kilnv5_rack" "single" {
        name = "single"
        dynamic "frame" {
          for_each = sensitive(["a"])
          content {
            material = frame.value
          }
        }
      }
      resource "kilnv5_rack" "list" {
        name = "list"
        dynamic "bar" {
          for_each = sensitive(["a"])
          content {
            key = bar.value
          }
        }
      }
      resource "kilnv5_rack" "constant" {
        name = "constant"
        dynamic "bar" {
          for_each = sensitive({ a = 1 })
          content {
            key = "k"
            clip { size = 1 }
          }
        }
      }
      resource "kilnv5_rack" "set" {
        name = "set"
        dynamic "peg" {
          for_each = sensitive(toset(["a"]))
          content {
            key = peg.value
          }
        }
      }
      resource "kilnv5_rack" "element" {
        name = "element"
        dynamic "bar" {
          for_each = [sensitive("a")]
          content {
            key = bar.value
          }
        }
      }
      resource "kilnv5_rack" "nested" {
        name = "nested"
        dynamic "bar" {
          for_each = sensitive(["a"])
          content {
            key = "k"
            dynamic "clip" {
              for_each = [1]
              content {
                size = clip.value
              }
            }
          }
        }
      }
      resource "kilnv5_rack" "empty" {
        name = "empty"
        dynamic "bar" {
          for_each = sensitive([])
          content {
            key = bar.value
          }
        }
      }
      resource "kilnv5_rack" "mixed" {
        name = "mixed"
        bar { key = "s" }
        dynamic "bar" {
          for_each = sensitive(["a"])
          content {
            key = bar.value
          }
        }
      }
  action: apply
- name: update
  files:
    main.tf: |
      resource "kiln_rack" "single" {
        name = "single"
        dynamic "frame" {
          for_each = sensitive(["b"])
          content {
            material = frame.value
          }
        }
      }
      resource "kiln_rack" "list" {
        name = "list"
        dynamic "bar" {
          for_each = sensitive(["b"])
          content {
            key = bar.value
          }
        }
      }
      resource "kiln_rack" "constant" {
        name = "constant"
        dynamic "bar" {
          for_each = sensitive({ a = 1 })
          content {
            key = "k"
            clip { size = 1 }
          }
        }
      }
      resource "kiln_rack" "set" {
        name = "set"
        dynamic "peg" {
          for_each = sensitive(toset(["b"]))
          content {
            key = peg.value
          }
        }
      }
      resource "kiln_rack" "element" {
        name = "element"
        dynamic "bar" {
          for_each = [sensitive("b")]
          content {
            key = bar.value
          }
        }
      }
      resource "kiln_rack" "nested" {
        name = "nested"
        dynamic "bar" {
          for_each = sensitive(["b"])
          content {
            key = "k"
            dynamic "clip" {
              for_each = [1]
              content {
                size = clip.value
              }
            }
          }
        }
      }
      resource "kiln_rack" "empty" {
        name = "empty"
        dynamic "bar" {
          for_each = sensitive([])
          content {
            key = bar.value
          }
        }
      }
      resource "kiln_rack" "mixed" {
        name = "mixed"
        bar { key = "s" }
        dynamic "bar" {
          for_each = sensitive(["b"])
          content {
            key = bar.value
          }
        }
      }
      resource "kilnv5_rack" "single" {
        name = "single"
        dynamic "frame" {
          for_each = sensitive(["b"])
          content {
            material = frame.value
          }
        }
      }
      resource "kilnv5_rack" "list" {
        name = "list"
        dynamic "bar" {
          for_each = sensitive(["b"])
          content {
            key = bar.value
          }
        }
      }
      resource "kilnv5_rack" "constant" {
        name = "constant"
        dynamic "bar" {
          for_each = sensitive({ a = 1 })
          content {
            key = "k"
            clip { size = 1 }
          }
        }
      }
      resource "kilnv5_rack" "set" {
        name = "set"
        dynamic "peg" {
          for_each = sensitive(toset(["b"]))
          content {
            key = peg.value
          }
        }
      }
      resource "kilnv5_rack" "element" {
        name = "element"
        dynamic "bar" {
          for_each = [sensitive("b")]
          content {
            key = bar.value
          }
        }
      }
      resource "kilnv5_rack" "nested" {
        name = "nested"
        dynamic "bar" {
          for_each = sensitive(["b"])
          content {
            key = "k"
            dynamic "clip" {
              for_each = [1]
              content {
                size = clip.value
              }
            }
          }
        }
      }
      resource "kilnv5_rack" "empty" {
        name = "empty"
        dynamic "bar" {
          for_each = sensitive([])
          content {
            key = bar.value
          }
        }
      }
      resource "kilnv5_rack" "mixed" {
        name = "mixed"
        bar { key = "s" }
        dynamic "bar" {
          for_each = sensitive(["b"])
          content {
            key = bar.value
          }
        }
      }
  action: plan
