//! Selects the layers that contain files, using the media types and annotations of Flux, OpenTofu and ORAS.

use std::collections::BTreeMap;

use ashlar_net::address::Address;
use serde::Deserialize;

use crate::{
    archive::{ArchiveFormat, Compression},
    error::{FetchError, Result, quoted},
};

/// The maximum number of layers with files, each of which costs one request.
const MAX_LAYERS: usize = 1000;

const FLUX_LAYER: &str = "application/vnd.cncf.flux.content.v1.tar+gzip";
const TOFU_LAYER: &str = "archive/zip";
/// The ORAS annotations for a file name, and for a layer that is an archived directory.
const TITLE_ANNOTATION: &str = "org.opencontainers.image.title";
const UNPACK_ANNOTATION: &str = "io.deis.oras.content.unpack";

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Manifest {
    #[serde(default)]
    pub(super) media_type: String,
    #[serde(default)]
    pub(super) artifact_type: String,
    #[serde(default)]
    pub(super) layers: Vec<Layer>,
}

#[derive(Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Layer {
    pub(super) media_type: String,
    pub(super) digest: String,
    #[serde(default)]
    pub(super) annotations: BTreeMap<String, String>,
}

pub(super) enum LayerAction {
    Unpack(ArchiveFormat),
    WriteFile(String),
}

/// Returns the layers to download and the action for each. `base` identifies the repository in errors.
pub(super) fn select_layers(base: &Address, manifest: &Manifest) -> Result<Vec<(Layer, LayerAction)>> {
    let layers = &manifest.layers;
    let of_type = |name| layers.iter().filter(move |layer| layer.media_type == name);
    let untar = |compression| LayerAction::Unpack(ArchiveFormat::Tar(compression));

    // An OpenTofu package and a Flux artifact each have one layer with all files.
    let zips: Vec<&Layer> = of_type(TOFU_LAYER).collect();
    match &*zips {
        [zip] => return Ok(vec![((*zip).clone(), LayerAction::Unpack(ArchiveFormat::Zip))]),
        [] => {}
        _ => {
            return Err(FetchError::invalid(format!(
                "{base} has several layers of type {TOFU_LAYER}. Publish the module with exactly one."
            )));
        }
    }
    if let Some(layer) = of_type(FLUX_LAYER).next() {
        return Ok(vec![(layer.clone(), untar(Compression::Gzip))]);
    }

    // ORAS stores each file or directory in a layer of its own.
    let mut selected = Vec::new();
    for layer in layers {
        let title = layer.annotations.get(TITLE_ANNOTATION);
        let unpack = layer.annotations.get(UNPACK_ANNOTATION);
        let is_archive = unpack.is_some_and(|unpack| unpack == "true");
        let action = match (tar_compression(&layer.media_type), title) {
            // A tar layer without a title is an image layer, which Flux also unpacks.
            (Some(compression), None) => untar(compression),
            (compression, Some(_)) if is_archive => untar(compression.unwrap_or(Compression::Gzip)),
            (_, Some(title)) => LayerAction::WriteFile(title.clone()),
            (None, None) => continue,
        };
        selected.push((layer.clone(), action));
    }

    if selected.len() > MAX_LAYERS {
        return Err(FetchError::refused(format!(
            "{base} exceeds the limit of {MAX_LAYERS} layers with files."
        )));
    }
    if selected.is_empty() {
        let kinds: Vec<&str> = layers.iter().map(|layer| &*layer.media_type).collect();
        return Err(FetchError::invalid(format!(
            "{base} has no layer of a supported type (artifact type {}, layers {}). Publish it as a Flux \
             artifact or an OpenTofu module package.",
            quoted(&manifest.artifact_type),
            quoted(&kinds.join(", "))
        )));
    }
    Ok(selected)
}

fn tar_compression(media_type: &str) -> Option<Compression> {
    let kind = media_type.to_ascii_lowercase();
    if kind.ends_with("tar+gzip") || kind.ends_with("tar.gzip") || kind.ends_with("tar+gz") {
        Some(Compression::Gzip)
    } else if kind.ends_with("tar+zstd") {
        Some(Compression::Zstd)
    } else if kind.ends_with(".tar") || kind.ends_with("+tar") {
        Some(Compression::None)
    } else {
        None
    }
}
