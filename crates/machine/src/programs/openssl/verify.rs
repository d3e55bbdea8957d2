//! `verify`: checks the chain from a certificate to a trusted root (`docs/reference/host.md` 7.5 and 7.6).

use dojo_base::{
    crypto::x509::{Answer, Certificate, Chain, Flaw, Kind, Task},
    event::ToolEvent,
};

use super::{
    call::{Call, Stop},
    describe::{self, Style},
    messages,
    options::Known,
};

const VERIFY: Known = Known {
    values: "CAfile attime untrusted",
    flags: "verbose",
    others: "CApath CAstore CRLfile crl_check no-CAfile no-CApath partial_chain purpose show_chain trusted x509_strict",
    is_mixed: false,
    unknown: "",
    usage: "usage: verify [-verbose] [-CApath path] [-CAfile file] [-purpose purpose] [-crl_check] cert1 cert2 ...",
};

/// Exit status where a certificate is not valid.
const FAILED: i32 = 2;

/// Runs `verify`.
pub(super) fn verify(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&VERIFY)?;
    let now = match options.get("attime").map(str::parse) {
        None => call.started().unix_micros() / 1_000_000,
        Some(Ok(seconds)) => seconds,
        Some(Err(_)) => return Err(call.unknown_argument(&VERIFY, "-attime")),
    };
    let (trusted, untrusted) = (
        load(call, options.get("CAfile"))?,
        load(call, options.get("untrusted"))?,
    );
    let files = if options.operands.is_empty() {
        vec![None]
    } else {
        options.operands.iter().map(Some).collect()
    };
    let mut are_valid = true;
    for file in files {
        let file = file.map(String::as_str);
        let certificate = match call.read_certificate(file, true, "certificate file") {
            Err(Stop::Ended(_)) => {
                are_valid = false;
                continue;
            }
            read => Box::new(read?),
        };
        let task = Task::Check {
            certificate,
            trusted: trusted.clone(),
            untrusted: untrusted.clone(),
            now,
        };
        let chain = Answer::chain(&call.job(task.job())?);
        if let Some(algorithm) = &chain.unsupported_algorithm {
            return Err(
                call.report_unsupported(&format!("with the signature algorithm {algorithm}"))
            );
        }
        are_valid &= report(call, file.unwrap_or("stdin"), &chain);
    }
    if are_valid {
        Ok(())
    } else {
        Err(Stop::Ended(FAILED))
    }
}

/// Reads all certificates of a file that an option names.
fn load(call: &mut Call, file: Option<&str>) -> Result<Vec<Certificate>, Stop> {
    let Some(file) = file else {
        return Ok(Vec::new());
    };
    match call.read_all(Some(file), Kind::Certificate, true)? {
        Ok(all) if !all.is_empty() => Ok(all),
        Ok(_) => Err(call.fail(&format!("Error loading file {file}"))),
        Err(error) => Err(call.fail(&format!(
            "Error loading file {file}\n{}",
            messages::not_loaded(file, error)
        ))),
    }
}

/// Prints what was found. Returns true if this version takes the certificate for valid.
fn report(call: &mut Call, file: &str, chain: &Chain) -> bool {
    let is_3 = call.is_3();
    let flaws: String = chain
        .flaws
        .iter()
        .map(|(depth, flaw)| {
            let name = chain
                .subjects
                .get(*depth)
                .map(|name| describe::name(name, Style::Blanks.or_3(is_3)));
            let (number, words) = words(*flaw, is_3);
            format!(
                "{}\nerror {number} at {depth} depth lookup:{words}\n",
                name.unwrap_or_default()
            )
        })
        .collect();
    // Version 1.0.2 names these, and says OK all the same.
    let is_forgiven =
        |flaw: Flaw| !is_3 && matches!(flaw, Flaw::Expired | Flaw::SelfSigned | Flaw::NoCa);
    let is_valid = chain.flaws.iter().all(|(_, flaw)| is_forgiven(*flaw));
    match is_valid {
        true => call.tell(&format!("{file}: {flaws}OK\n")),
        false if is_3 => call.say(&format!("{flaws}error {file}: verification failed")),
        false => call.tell(&format!("{file}: {flaws}")),
    }
    let event = match (&chain.flaws[..], chain.subjects.last()) {
        ([], Some(root)) => ToolEvent::ChainVerified {
            root: root.common().to_owned(),
            length: chain.subjects.len(),
        },
        _ => ToolEvent::refused("openssl", "verify", "broken-chain"),
    };
    call.context.console.report(event);
    is_valid
}

/// Returns the number of a flaw, and the words behind the colon.
fn words(flaw: Flaw, is_3: bool) -> (u8, String) {
    let words = match flaw {
        Flaw::NoIssuer => "unable to get issuer certificate",
        Flaw::Signature => "certificate signature failure",
        Flaw::NotYetValid => "certificate is not yet valid",
        Flaw::Expired => "certificate has expired",
        Flaw::SelfSigned => "self-signed certificate",
        Flaw::UntrustedRoot => "self-signed certificate in certificate chain",
        Flaw::NoLocalIssuer => "unable to get local issuer certificate",
        Flaw::NoCa => "invalid CA certificate",
    };
    match (is_3, flaw) {
        (true, _) => (flaw as u8, format!(" {words}")),
        (false, Flaw::NoCa) => (24, words.to_owned()),
        (false, _) => (flaw as u8, words.replace('-', " ")),
    }
}
