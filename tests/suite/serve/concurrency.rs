//! The server shares its state file with other processes, and can be killed at any moment.

use std::{
    sync::{Barrier, mpsc},
    thread,
};

use serde_json::{Value, json};

use super::{
    Server,
    http::{call, request, send},
    serve,
};

fn tag(cluster: &str, key: usize, value: usize) -> Value {
    let tag = json!({ "Key": key.to_string(), "Value": value.to_string() });
    json!({ "ResourceId": cluster, "TagList": [tag] })
}

fn tag_values(server: &Server, cluster: &str) -> Vec<usize> {
    let response = call(&server.url, "ListTags", &json!({ "ResourceId": cluster }));
    let tags = response["TagList"].as_array().unwrap();
    tags.iter()
        .map(|tag| tag["Value"].as_str().unwrap().parse().unwrap())
        .collect()
}

#[test]
fn concurrent_clients_and_tools_lose_no_change() {
    const CLIENTS: usize = 50;
    const PROCESSES: usize = 20;
    const ROUNDS: usize = 4;

    let (native, server) = serve("active-cluster", &[]);
    let cluster = native.world().cluster.current().id().to_owned();
    let start = Barrier::new(CLIENTS + PROCESSES);
    let client = &|key| {
        start.wait();
        for round in 1..=ROUNDS {
            call(&server.url, "TagResource", &tag(&cluster, key, round));
        }
    };
    let process = &|number| {
        start.wait();
        native.bash_ok(&format!(
            "CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345 cloudhsm-cli user create \
             --username user{number} --role crypto-user --password Kiyomizu7"
        ));
    };
    thread::scope(|scope| {
        for key in 0..CLIENTS {
            scope.spawn(move || client(key));
        }
        for number in 0..PROCESSES {
            scope.spawn(move || process(number));
        }
    });

    assert_eq!(tag_values(&server, &cluster), [ROUNDS; CLIENTS]);
    native.bash_ok(&format!(
        "hsm-dojo check world 'user user'{{0..{}}}",
        PROCESSES - 1
    ));
}

#[test]
fn killing_the_server_keeps_every_acknowledged_change() {
    const CLIENTS: usize = 4;

    let (native, mut server) = serve("active-cluster", &[]);
    let cluster = native.world().cluster.current().id().to_owned();
    for responses_before_kill in 0..10 {
        for key in 0..CLIENTS {
            call(&server.url, "TagResource", &tag(&cluster, key, 0));
        }
        let url = server.url.clone();
        let (sender, responses) = mpsc::channel();
        let count_until_killed = &|key| {
            (1..10_000)
                .take_while(|&value| {
                    let body = tag(&cluster, key, value).to_string();
                    let response = send(&url, &request("TagResource", &body));
                    sender.send(()).unwrap();
                    matches!(response, Some((200, _)))
                })
                .count()
        };
        let acknowledged = thread::scope(|scope| {
            let clients: [_; CLIENTS] =
                std::array::from_fn(|key| scope.spawn(move || count_until_killed(key)));
            responses.iter().nth(responses_before_kill);
            drop(server);
            clients.map(|client| client.join().unwrap())
        });

        server = Server::dojo(&native.path(""), &[]);
        let saved = tag_values(&server, &cluster);
        for (key, count) in acknowledged.into_iter().enumerate() {
            assert!(
                (count..=count + 1).contains(&saved[key]),
                "{saved:?} after {acknowledged:?}"
            );
        }
    }
}
