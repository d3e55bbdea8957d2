//! The simulated releases of jq and the built-in functions that each one has.

use dojo_base::versions::AmazonLinux;

use crate::kernel::context::ProgramContext;

/// The built-ins and formats that both releases have, whether or not they're simulated.
const COMMON_BUILTINS: &str = "\
    @base64 @csv @html @json @sh @text @tsv @uri acos acosh add all any arrays ascii_downcase \
    ascii_upcase asin asinh atan atan2 atanh booleans bsearch capture cbrt combinations \
    contains cos cosh debug del delpaths empty endswith env error exp exp2 explode false \
    finites first flatten floor format from_entries fromdate fromdateiso8601 fromjson \
    fromstream get_jq_origin get_prog_origin get_search_list getpath gmtime group_by gsub has \
    hypot implode in index indices infinite input input_filename input_line_number inputs \
    inside isfinite isinfinite isnan isnormal iterables j0 j1 join keys keys_unsorted last \
    length limit log log10 log2 ltrimstr map map_values match max max_by min min_by mktime \
    modulemeta nan normals not now nth null nulls numbers objects path paths pow range recurse \
    remainder repeat reverse rindex rtrimstr scalars scan select setpath sin sinh sort sort_by \
    split splits sqrt startswith stderr strftime strings strptime sub tan tanh test tgamma \
    to_entries todate todateiso8601 tojson tonumber tostream tostring transpose true \
    truncate_stream type unique unique_by until values while with_entries y0 y1";

const BUILTINS_ONLY_IN_1_5: &str = "\
    leaf_paths recurse_down scalars_or_empty";

const BUILTINS_ONLY_IN_1_7: &str = "\
    @base64d IN INDEX JOIN abs builtins ceil copysign drem erf erfc exp10 \
    expm1 fabs fdim fma fmax fmin fmod frexp gamma halt halt_error isempty jn ldexp lgamma \
    lgamma_r localtime log1p logb modf nearbyint nextafter nexttoward pick pow10 rint round \
    scalb scalbln significand strflocaltime trunc utf8bytelength walk yn";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Version {
    /// jq 1.5, in Amazon Linux 2.
    V1_5,
    /// jq 1.7.1, in Amazon Linux 2023.
    V1_7,
}

impl Version {
    pub(super) fn installed(context: &ProgramContext) -> Self {
        match context.machine().era.versions().linux {
            AmazonLinux::V2 => Self::V1_5,
            AmazonLinux::V2023 => Self::V1_7,
        }
    }

    /// Returns the text that `jq --version` prints.
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::V1_5 => "jq-1.5",
            Self::V1_7 => "jq-1.7.1",
        }
    }

    /// Returns the source of the functions that this release adds to `prelude.jq`.
    pub(super) fn prelude(self) -> &'static str {
        match self {
            Self::V1_5 => include_str!("prelude_1_5.jq"),
            Self::V1_7 => include_str!("prelude_1_7.jq"),
        }
    }

    /// Returns `true` if the real program has a function or format called `name`.
    pub(crate) fn has_builtin(self, name: &str) -> bool {
        let specific = match self {
            Self::V1_5 => BUILTINS_ONLY_IN_1_5,
            Self::V1_7 => BUILTINS_ONLY_IN_1_7,
        };
        COMMON_BUILTINS
            .split(' ')
            .chain(specific.split(' '))
            .any(|builtin| builtin == name)
    }
}
