//! How runs are executed, and what happens when one fails, hangs or is interrupted.

mod continuation;
mod crash;
mod failure;
mod hangs;
mod job_limits;
mod job_reuse;
mod jobs;
mod kept_files;
mod quotas;
mod replicas;
mod requests;
mod strict_cluster;
mod workdir;
