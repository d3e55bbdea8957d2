//! Client-side pagination, which requests pages until the service has no more or `--max-items` is
//! reached (`docs/reference/cluster-setup.md` §11.4).

use base64::{Engine, engine::general_purpose::STANDARD};
use dojo_base::saved;
use serde_json::{Value, json};

use super::{
    Stop,
    failure::Failure,
    options::{Meaning, Options, last_value},
    scan::{Arity, parse_integer},
};
use crate::service::{
    Request,
    table::{Operation, Paging},
};

/// The resume token field that holds the number of items to skip. When `--max-items` stops partway
/// through a page, this count keeps the next command from printing the same items again.
const SKIP_FIELD: &str = "boto_truncate_amount";

/// An option that the CLI adds to every paginated operation.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum PageOption {
    StartingToken,
    PageSize,
    MaxItems,
}

impl PageOption {
    pub(super) const ALL: [(&str, Arity, Self); 3] = [
        ("starting-token", Arity::One, Self::StartingToken),
        ("page-size", Arity::Integer, Self::PageSize),
        ("max-items", Arity::Integer, Self::MaxItems),
    ];
}

/// Fetches the pages of a response according to a command's pagination options.
pub(super) struct Paginator<'a> {
    paging: &'static Paging,
    starting_token: Option<&'a str>,
    page_size: Option<i64>,
    pub max_items: Option<i64>,
}

/// The items that a [`Paginator`] fetched, grouped by page.
pub(super) struct Pages {
    /// The response member that holds the items.
    key: &'static str,
    pages: Vec<Vec<Value>>,
    /// Any other lists in the response, such as `ServiceNames`. They always fit on one page.
    other_lists: Request,
    /// The `--starting-token` value for resuming where `--max-items` cut off the results.
    resume_token: Option<String>,
}

impl<'a> Paginator<'a> {
    /// Creates a paginator. Returns `None` if the command should make only one call: the operation
    /// isn't paginated, `--no-paginate` is set, or the request sets the API's own page token or
    /// limit.
    pub(super) fn new(
        operation: &'static Operation,
        options: &'a Options,
        request: &Request,
        no_paginate: bool,
    ) -> Result<Option<Self>, Failure> {
        let Some(paging) = &operation.paging else {
            return Ok(None);
        };
        let value = |option| last_value(options, Meaning::Page(option));
        if !no_paginate
            && !request.contains_key(paging.input_token)
            && !request.contains_key(paging.limit)
        {
            return Ok(Some(Self {
                paging,
                starting_token: value(PageOption::StartingToken),
                page_size: value(PageOption::PageSize).and_then(parse_integer),
                max_items: value(PageOption::MaxItems).and_then(parse_integer),
            }));
        }

        let conflicts: Vec<String> = PageOption::ALL
            .iter()
            .filter(|(.., option)| value(*option).is_some_and(|text| !text.is_empty()))
            .map(|(name, ..)| format!("--{name}"))
            .collect();
        if conflicts.is_empty() {
            return Ok(None);
        }
        let names = conflicts.join(", ");
        Err(Failure::Value(format!(
            "Cannot specify --no-paginate along with pagination arguments: {names}"
        )))
    }

    /// Fetches pages with `send` until it reaches the last page or the `--max-items` limit.
    pub(super) fn collect(
        &self,
        mut request: Request,
        send: &mut dyn FnMut(&Request) -> Result<Value, Stop>,
    ) -> Result<Pages, Stop> {
        let Paging {
            items: key,
            input_token,
            output_token,
            limit,
            ..
        } = *self.paging;
        let (mut token, mut skip) = self
            .starting_token
            .map_or((Value::Null, 0), |text| decode(text, input_token));
        if let Some(size) = self.page_size {
            request.insert(limit.to_owned(), size.into());
        }
        let mut remaining = self
            .max_items
            .map(|count| usize::try_from(count.max(0)).unwrap_or(usize::MAX));

        let mut pages = Vec::new();
        let mut other_lists = Request::new();
        let resume_token = loop {
            // Treat the literal string `None` as a request for the first page. Text output prints
            // `None` when there's no token, and shell loops pass it back in.
            if !token.is_null() && token != "None" {
                request.insert(input_token.to_owned(), token.clone());
            }
            let mut response = send(&request)?;
            let mut items = response[key]
                .as_array_mut()
                .map(std::mem::take)
                .unwrap_or_default();
            for (name, value) in response.as_object().into_iter().flatten() {
                if name != key && value.is_array() {
                    other_lists.insert(name.clone(), value.clone());
                }
            }
            items.drain(..skip.min(items.len()));

            if let Some(count) = remaining.filter(|count| *count < items.len()) {
                items.truncate(count);
                pages.push(items);
                break Some(format!(
                    "{{\"{input_token}\": {token}, \"{SKIP_FIELD}\": {}}}",
                    skip + count
                ));
            }

            remaining = remaining.map(|count| count - items.len());
            pages.push(items);
            token = response[output_token].take();
            skip = 0;
            if token.is_null() {
                break None;
            }
            if remaining == Some(0) {
                break Some(format!("{{\"{input_token}\": {token}}}"));
            }
        };
        Ok(Pages {
            key,
            pages,
            other_lists,
            resume_token: resume_token.map(|text| STANDARD.encode(text)),
        })
    }
}

/// Splits a `--starting-token` into the service's token and the number of items to skip. A token
/// that the CLI didn't issue is passed to the service unchanged.
fn decode(text: &str, input_token: &str) -> (Value, usize) {
    let split = || {
        let json = String::from_utf8(STANDARD.decode(text).ok()?).ok()?;
        let fields = saved::parse(&json).ok()?;
        let skip = match fields.get(SKIP_FIELD) {
            Some(count) => usize::try_from(count.as_u64()?).ok()?,
            None => 0,
        };
        Some((fields.get(input_token)?.clone(), skip))
    };
    split().unwrap_or_else(|| (text.into(), 0))
}

impl Pages {
    fn response(&self, items: Vec<Value>) -> Value {
        let mut response = Request::from_iter([(self.key.to_owned(), items.into())]);
        response.extend(self.other_lists.clone());
        response.into()
    }

    /// Merges all pages into one response, for JSON and table output.
    pub(super) fn merged(self) -> Value {
        let mut response = self.response(self.pages.concat());
        if let Some(token) = self.resume_token {
            response["NextToken"] = token.into();
        }
        response
    }

    /// Returns a separate response for each page, plus one for the resume token if there is one.
    /// `--output text` applies the query to each response and prints it separately.
    pub(super) fn separate(self) -> Vec<Value> {
        let token = self
            .resume_token
            .as_ref()
            .map(|token| json!({ "NextToken": { "NextToken": token } }));
        self.pages
            .iter()
            .map(|items| self.response(items.clone()))
            .chain(token)
            .collect()
    }
}
