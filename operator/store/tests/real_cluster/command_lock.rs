//! The locks of CLI commands: which of them expire, and what a command can still do after a takeover.

use std::sync::{
    Arc,
    atomic::{AtomicBool, Ordering},
};

use ashlar_port::{RunStore, StopFlag};
use ashlar_store::{
    LockInfo,
    kube::{Asked, KubeStore, Lock, acquire_by_hand, lock_holder},
};
use http::Request;
use k8s_openapi::{
    apimachinery::pkg::apis::meta::v1::MicroTime,
    jiff::{SignedDuration, Timestamp},
};
use kube::{Client, client::Body};
use tokio::sync::Notify;

use crate::world::*;

async fn ask(world: &World, info: LockInfo) -> Asked {
    acquire_by_hand(&world.client, &world.slot, info, StopFlag::new())
        .await
        .unwrap()
}

async fn lock(world: &World, info: LockInfo) -> Lock {
    match ask(world, info).await {
        Asked::Held(lock) => lock,
        Asked::Busy(holder) => panic!("{holder}"),
    }
}

fn expiring() -> LockInfo {
    LockInfo::here("state-push").expiring()
}

/// Makes the last renewal ten minutes old.
async fn backdate(world: &World) {
    let past = MicroTime(Timestamp::now() - SignedDuration::from_secs(600));
    world
        .meddle(|lease| lease.spec.as_mut().unwrap().renew_time = Some(past))
        .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_running_command_keeps_its_lock_even_if_it_appears_expired() {
    let world = world().await;
    let held = lock(&world, expiring()).await;
    backdate(&world).await;
    let Asked::Busy(holder) = world.ask().await else {
        panic!("the lock was taken over");
    };
    assert_eq!((&*holder.info.id, holder.can_expire()), (held.id(), true));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_command_takes_over_from_a_stopped_command_and_fences_it() {
    let world = world().await;
    let stopped = lock(&world, expiring()).await;
    let (old, _) = KubeStore::open(&world.client, &stopped, None).await.unwrap();
    old.save(state(1, 0), 0).await.unwrap();
    // Renewals stop, but the store still believes that the lock is held, as after the machine has slept.
    drop(stopped);
    backdate(&world).await;
    assert_eq!(lock_holder(&world.client, &world.slot).await.unwrap(), None);

    let successor = lock(&world, expiring()).await;
    assert_eq!(successor.taken_from(), None, "no run of the operator was lost");
    let (new, _) = KubeStore::open(&world.client, &successor, None).await.unwrap();
    new.save(state(2, 0), 0).await.unwrap();
    let error = old.save(state(3, 0), 0).await.unwrap_err().to_string();
    assert!(error.contains("taken over the state lock"), "{error}");
    assert_eq!(world.stored().await.serial, 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_lock_of_an_earlier_release_never_expires() {
    let world = world().await;
    drop(lock(&world, LockInfo::here("state-push")).await);
    backdate(&world).await;
    assert!(matches!(world.ask().await, Asked::Busy(_)));
    assert!(matches!(ask(&world, expiring()).await, Asked::Busy(_)));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_command_that_pauses_after_its_save_spares_the_chunks_of_its_successor() {
    let world = world().await;
    let (paused, resumed) = (Arc::new(Notify::new()), Arc::new(Notify::new()));
    let (client, is_first) = (world.client.clone(), Arc::new(AtomicBool::new(true)));
    let (on_pause, on_resume) = (paused.clone(), resumed.clone());
    // The first list of chunks is that of the cleanup after the save.
    let service = tower::service_fn(move |request: Request<Body>| {
        let (client, on_pause, on_resume) = (client.clone(), on_pause.clone(), on_resume.clone());
        let lists_chunks = request
            .uri()
            .query()
            .is_some_and(|query| query.contains("chunks-of"));
        let pauses = lists_chunks && is_first.swap(false, Ordering::SeqCst);
        async move {
            if pauses {
                on_pause.notify_one();
                on_resume.notified().await;
            }
            client.send(request).await
        }
    });
    let held = lock(&world, expiring()).await;
    let (old, _) = KubeStore::open(&Client::new(service, "default"), &held, None)
        .await
        .unwrap();
    let (saved, ()) = tokio::join!(old.save(state(1, 1_500_000), 0), async {
        paused.notified().await;
        let (_lock, new, _) = world.take_over().await;
        new.save(state(2, 1_500_000), 0).await.unwrap();
        resumed.notify_one();
    });
    saved.unwrap();
    assert_eq!(tell(&world.peek().await), "2 t.big");
}
