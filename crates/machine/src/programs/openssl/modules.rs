//! Loads an engine or provider, and the commands that test one: `openssl engine` and `openssl list`
//! (`docs/reference/openssl-modules.md`).

use dojo_base::{event::ToolEvent, reason::Reason};

use super::{
    call::{Call, Stop},
    options::{OptionSpec, Options, ParseError},
    version_3::{self, error_lines},
};
use crate::key_module::{KeyModule, ModuleError, ModuleKind};

/// The provider that's built into OpenSSL 3, and that the system's configuration always activates.
const DEFAULT_PROVIDER: &str = "default";

/// The variable that names another configuration file, which can load a provider.
pub(super) const CONFIG_VARIABLE: &str = "OPENSSL_CONF";

pub(super) const ENGINE: OptionSpec = OptionSpec {
    command: "engine",
    with_value: "",
    flags: "c t",
    operands_are_files: false,
    options_after_operands: true,
    unknown_message: "",
    usage: "usage: engine opts [engine ...]",
};

pub(super) const LIST: OptionSpec = OptionSpec {
    command: "list",
    with_value: "provider provider-path",
    flags: "providers",
    ..ENGINE
};

/// The engine or provider that a command has loaded.
#[derive(Clone, Copy)]
pub(super) struct Module {
    pub kind: ModuleKind,
    pub code: &'static dyn KeyModule,
    /// The value of `-provider-path`.
    path: Option<&'static str>,
}

impl Call<'_, '_> {
    /// Loads the module that `-engine` or `-provider` names, if any.
    pub(crate) fn load_module(&mut self, options: &Options) -> Result<Option<Module>, Stop> {
        let Some(module) = self.select_module(options)? else {
            return Ok(None);
        };
        if !self.progress.has_module {
            let started = module.code.start(module.kind, true, self.context);
            started.map_err(|error| self.fail_to_load(module, error))?;
            self.progress.has_module = true;
        }
        if module.kind == ModuleKind::Engine {
            self.print_stderr(&format!("Engine \"{}\" set.", module.code.id()));
        }
        Ok(Some(module))
    }

    fn select_module(&mut self, options: &Options) -> Result<Option<Module>, Stop> {
        let providers = options
            .all("provider")
            .filter(|&name| name != DEFAULT_PROVIDER)
            .map(|name| (ModuleKind::Provider, name));
        let engines = options.all("engine").map(|name| (ModuleKind::Engine, name));
        let mut selected: Option<Module> = None;
        for (kind, name) in providers.chain(engines) {
            if selected.is_some_and(|other| other.kind != kind) {
                return Err(self.report_unsupported("with both -engine and -provider"));
            }
            let Some(module) = self.find_module(kind, name) else {
                return Err(self.report_unsupported(&format!("-{} {name}", kind.name())));
            };
            selected = Some(module);
        }
        if let Some(module) = &mut selected
            && let Some(path) = options.get("provider-path")
        {
            module.path = module.code.directory();
            if module.path != Some(path.trim_end_matches('/')) {
                return Err(self.report_unsupported(&format!("-provider-path {path}")));
            }
        }
        Ok(selected)
    }

    fn find_module(&self, kind: ModuleKind, name: &str) -> Option<Module> {
        let code = self.context.world.key_module()?;
        (code.id() == name && code.is_simulated_on(self.context.machine())).then_some(Module {
            kind,
            code,
            path: None,
        })
    }

    fn fail_to_load(&mut self, module: Module, error: ModuleError) -> Stop {
        let id = module.code.id();
        let summary = match module.kind {
            ModuleKind::Provider => version_3::provider_error(self.name, id),
            ModuleKind::Engine => format!("Invalid engine \"{id}\""),
        };
        self.print_stderr(&summary);
        self.explain_load_error(module, error)
    }

    fn explain_load_error(&mut self, module: Module, error: ModuleError) -> Stop {
        let is_missing = error == ModuleError::NotInstalled;
        let errors =
            version_3::module_errors(module.kind, module.code.id(), module.path, is_missing);
        let stop = self.fail(&error_lines(&errors));
        if is_missing {
            let event = ToolEvent::failed("openssl", module.kind.name(), Reason::ModuleMissing);
            self.context.console.report(event);
        }
        stop
    }
}

/// Runs `openssl engine -t [-c] NAME`.
pub(super) fn engine(call: &mut Call) -> Result<(), Stop> {
    let options = call.options(&ENGINE)?;
    let module = match &options.operands[..] {
        [name] => call.find_module(ModuleKind::Engine, name),
        _ => None,
    };
    let Some(module) = module else {
        return Err(call.report_unsupported("with these arguments"));
    };
    if !options.has("t") {
        return Err(call.report_unsupported("without -t"));
    }

    let started = module.code.start(module.kind, false, call.context);
    if started == Err(ModuleError::NotInstalled) {
        return Err(call.explain_load_error(module, ModuleError::NotInstalled));
    }
    // OpenSSL exits with 0 even if the engine is unavailable.
    let state = if started.is_ok() {
        "available"
    } else {
        "unavailable"
    };
    let (id, title) = (module.code.id(), module.code.title(module.kind));
    let mut text = format!("({id}) {title}\n");
    if options.has("c") {
        text += &format!(" [{}]\n", module.code.engine_algorithms().join(", "));
    }
    call.print_stdout(&format!("{text}     [ {state} ]\n"));
    Ok(())
}

/// Runs `openssl list -providers`.
pub(super) fn list(call: &mut Call) -> Result<(), Stop> {
    let options = match Options::parse(call.arguments, &LIST) {
        Ok(options) if options.has("providers") && options.operands.is_empty() => options,
        Err(ParseError::Unknown(option)) if call.arguments.iter().any(|it| it == "-providers") => {
            return Err(call.report_unsupported(&option));
        }
        _ => return Err(call.report_unsupported("for anything but -providers")),
    };
    if call.context.variable(CONFIG_VARIABLE).is_some() {
        return Err(call.report_unsupported(&format!("with {CONFIG_VARIABLE}")));
    }

    let describe = |id: &str, title: &str, version: &str| {
        format!("  {id}\n    name: {title}\n    version: {version}\n    status: active\n")
    };
    let mut text = "Providers:\n".to_owned();
    if let Some(module @ Module { kind, code, .. }) = call.select_module(&options)? {
        let started = code.start(kind, false, call.context);
        started.map_err(|error| call.fail_to_load(module, error))?;
        text += &describe(code.id(), code.title(kind), code.version());
    }
    text += &describe(
        DEFAULT_PROVIDER,
        "OpenSSL Default Provider",
        version_3::NUMBER,
    );
    call.print_stdout(&text);
    Ok(())
}
