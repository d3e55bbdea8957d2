//! Rejects the requests that a web page could make through the user's browser.
//!
//! A browser adds `Origin` to every POST. A page can also point its own domain name at this server
//! (DNS rebinding), but then `Host` has that name.

use std::net::IpAddr;

use hyper::{
    StatusCode,
    header::{HOST, ORIGIN},
    http::{request::Parts, uri::Authority},
};

use super::error::Error;

pub(crate) struct Guard {
    listens_on: IpAddr,
    allowed_hosts: Vec<String>,
}

impl Guard {
    pub(super) fn new(listens_on: IpAddr, mut allowed_hosts: Vec<String>) -> Self {
        allowed_hosts.push("localhost".to_owned());
        Self {
            listens_on,
            allowed_hosts,
        }
    }

    pub(super) fn check(&self, head: &Parts) -> Result<(), Error> {
        let deny = |message| Error::new(StatusCode::FORBIDDEN, "AccessDeniedException", message);
        if head.headers.contains_key(ORIGIN) || head.headers.contains_key("sec-fetch-site") {
            return Err(deny(
                "This server doesn't accept requests from web browsers.",
            ));
        }
        let hosts: Vec<_> = head.headers.get_all(HOST).iter().collect();
        match hosts[..] {
            [host] if host.to_str().is_ok_and(|host| self.allows(host)) => Ok(()),
            _ => Err(deny(
                "The Host header doesn't name this server. To use another host name, start the \
                 server with --allow-host NAME.",
            )),
        }
    }

    fn allows(&self, header: &str) -> bool {
        let Some(authority) = header
            .parse::<Authority>()
            .ok()
            .filter(|_| !header.contains('@'))
        else {
            return false;
        };
        let host = authority.host();
        let is_own_address =
            |address: IpAddr| address.is_loopback() || !self.listens_on.is_loopback();
        host.trim_matches(['[', ']'])
            .parse()
            .is_ok_and(is_own_address)
            || self
                .allowed_hosts
                .iter()
                .any(|name| name.eq_ignore_ascii_case(host))
    }
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use super::*;

    #[test]
    fn only_a_public_server_accepts_other_ip_addresses() {
        let local = Guard::new(Ipv4Addr::LOCALHOST.into(), vec!["dojo".to_owned()]);
        let public = Guard::new(Ipv4Addr::UNSPECIFIED.into(), Vec::new());
        for (host, expected) in [
            ("LOCALHOST:1", [true, true]),
            ("[::1]:1", [true, true]),
            ("dojo", [true, false]),
            ("192.0.2.1:1", [false, true]),
            ("127.0.0.1.example", [false, false]),
            ("example@localhost", [false, false]),
            ("", [false, false]),
        ] {
            assert_eq!(
                [local.allows(host), public.allows(host)],
                expected,
                "{host}"
            );
        }
    }
}
