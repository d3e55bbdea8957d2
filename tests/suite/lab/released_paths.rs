//! Imports the public paths of release 3b0b0007, so that the tests stop compiling if one is lost.
//! Each module has its own block, because some names occur in several.

#![expect(deprecated, unused_imports, reason = "the paths only have to resolve")]

const _: () = {
    use dojo_machine::{
        Code, Daemon, Extension, Flavour, Installed, InstalledProgram, Interactive, LINUX_ADDRESS,
        LINUX_CODE, Machine, MachineId, Machines, OTHER_CODE, Package, PartialCommand, Port,
        ProgramCode, ProgramContext, Run, SavedSession, Service, Session, SimpleProgram, View,
        WINDOWS_ADDRESS, WINDOWS_CODE, World, archive, last_word, linux_error,
    };
};
const _: () = {
    use dojo_machine::files::{
        Contents, CopyError, Entry, FileError, Files, Path, PathStyle, QUOTA,
    };
};
const _: () = {
    use dojo_machine::options::{
        Arity, Opt, Options, flag, optional_value, parse, parse_before_command, usage, value,
    };
};
const _: () = {
    use hsm_dojo::handed;
};
const _: () = {
    use hsm_dojo::arguments::{
        BinName, Check, CommandSpec, EarlyExit, HelpLayout, Matches, Name, Opt, Page, Value,
        ValueValidator, parse,
    };
};
const _: () = {
    use hsm_dojo::assets::{
        CLIENT_CRT, CLIENT_KEY, CUSTOMER_CA, Certificates, DIGEST, Error, LEARNER_KEY, installed,
    };
};
const _: () = {
    use hsm_dojo::authoring::{
        Aim, AimKind, CLI_TEMPLATE, CRITERION_KINDS, CheckedFile, CriterionKind, Draft,
        EXAM_MINUTES, Flaw, HIDEABLE, Handout, LINK_MAX, LessonError, LessonFile, LessonTests,
        RunJob, SCHEMA, TEMPLATE, TaskCriterion, TestFailure, Trial, Written, check, load,
        load_all, new_passwords, suggest_criteria,
    };
};
const _: () = {
    use hsm_dojo::authoring::script::{
        LEARNER_PASSWORD, START_CMU, ScriptDriver, Stage, attempt, expand_line, run, scene,
    };
};
const _: () = {
    use hsm_dojo::aws_cli::{
        AwsCli, Context, End, Exit, Home, PROGRAM, VARIABLES, Version, complete, expand_home,
        may_read_backups, take_variables, variable_argument,
    };
};
const _: () = {
    use hsm_dojo::bytes::{Bytes, from_hex, to_hex};
};
const _: () = {
    use hsm_dojo::client::{
        Answered, Answers, Approvals, CMU_PORT, ClientError, ClientOptions, ClusterClient,
        ConnectError, Connections, CreatedKeys, Daemon, DaemonClient, DaemonError, DaemonState,
        Encryption, EventOrigin, Factors, FoundKey, KeyOrder, KeySpec, Login, LoginError,
        MICROS_PER_SERVER, Network, NodeResults, OpenError, Prepared, Responses, SDK_PORT,
        SecondFactors, Server, ServerResults, all_succeeded, assign_key_handles, client_issuers,
        is_valid_host, key_change_event, key_event, mutual_tls_anchors, parse_certificates,
        succeeded_or_already_applied,
    };
};
const _: () = {
    use hsm_dojo::clock::{Era, LabTime, strftime, unix_date};
};
const _: () = {
    use hsm_dojo::cloud::{
        CERTIFICATES_MAX, COMMANDS, CertificateStore, Cluster, ClusterState, Fault, Faults,
        HSMS_MAX, Node, SYNCHRONIZATION_MINUTES, StoredCertificate, Trigger, group_by_handle,
    };
};
const _: () = {
    use hsm_dojo::cloudhsm_cli::{
        ADDRESS_PLACEHOLDER, Action, CLIENT_FILE_KEYS, CloudhsmCli, Config, Context, Environment,
        MULTIPLE_CLUSTERS_ERROR, PIN, PROGRAM, ROLE, Role, STARTUP_ONLY_OPTIONS,
        config_path_argument, configured_hosts, role_name, unknown_cluster_notice,
    };
};
const _: () = {
    use hsm_dojo::cloudhsm_cli::attributes::{
        ATTRIBUTES, Setting, attribute_json, format_key_reference,
    };
};
const _: () = {
    use hsm_dojo::cloudhsm_cli::line::{
        complete, is_command, password_ranges, with_stand_ins, words,
    };
};
const _: () = {
    use hsm_dojo::cloudhsm_cli::table::{PROGRAM, ROOT, is_simulated};
};
const _: () = {
    use hsm_dojo::cmu::{
        COMMANDS, Cmu, CmuCommand, Context, NAMES, PROGRAM, Param, ParamKind, Request, complete,
        config_error, configured_hosts, configured_trust_anchors, passwords,
    };
};
const _: () = {
    use hsm_dojo::console::{
        Console, EditRequest, Editing, Effect, Prompt, PromptKind, output_with_secrets,
    };
};
const _: () = {
    use hsm_dojo::course::{
        Aside, Block, COURSES, Cause, Change, Condition, ConditionalText, Counter, Course,
        CourseLesson, Document, Entry, EventPattern, Exercise, Fact, Goal, Guide, Hint, HintLadder,
        Hints, Inline, InputSource, LESSON_FILES, Lesson, LessonMismatch, MatchableEvent,
        NotTheLesson, Note, Observation, PASSWORD_PLACEHOLDER, Progress, Quantifier, SHELL_BASICS,
        Scene, Situation, Step, StepState, Stream, Tally, UserState, WorldChange, built_in,
        catalog, expand_document, expand_placeholders, expand_sentence, lessons,
    };
};
const _: () = {
    use hsm_dojo::course::drill::{
        COVERAGE, DrillId, Level, QUORUM, TEMPLATE, is_template, lesson, parse_inline,
    };
};
const _: () = {
    use hsm_dojo::crypto::{
        Encryption, Form, Hasher, Job, JobError, JobOutput, KeyFormat, KeyKind, Refusal,
        RsaKeySearch, Search, is_protected,
    };
};
const _: () = {
    use hsm_dojo::crypto::keys::{
        Algorithm, Answer, Cipher, Components, Curve, Derivation, Hash, ImportFormat, KeyFile,
        KeyMaterial, Mac, Material, Message, Reading, Scheme, Task, TaskOutput, Wrapping,
    };
};
const _: () = {
    use hsm_dojo::crypto::x509::{
        ATTRIBUTES, Answer, CERTIFICATES_MAX, Certificate, Chain, ChainError, Extension, Flaw,
        Issuance, KEY_USAGES, Kind, Name, Task, TaskOutput, Template,
    };
};
const _: () = {
    use hsm_dojo::event::{EventKey, EventOrigin, HsmChange, Rejection, ToolEvent};
};
const _: () = {
    use hsm_dojo::exchange_file::{BYTES_MAX, PROGRAM, decode_text, file_stem, parse_json};
};
const _: () = {
    use hsm_dojo::files::{Contents, CopyError, Entry, FileError, Files, Path, PathStyle, QUOTA};
};
const _: () = {
    use hsm_dojo::host::{
        ClientFiles, ClientPaths, DEFERRED_TOOL_CODE, Flavour, KEY_FILE, LINUX_ADDRESS, Machine,
        MachineId, NodeChange, Preset, Session, Software, StandaloneDaemon, TOOL_CODE, Tool,
        Unchanged, UnsupportedCall, UnsupportedCalls, WINDOWS_ADDRESS, World, extension,
    };
};
const _: () = {
    use hsm_dojo::host::account::{ROOTS, is_signed};
};
const _: () = {
    use hsm_dojo::host::keys::{
        has_key, has_key_with, is_extractable, sample_material, validate_condition_list,
        validate_conditions,
    };
};
const _: () = {
    use hsm_dojo::host::registry::{if_loaded, loaded_groups, register, register_review};
};
const _: () = {
    use hsm_dojo::host::trust::{
        CertificateInfo, PrivateKeys, ca_certificate, cluster_certificate, private_keys,
    };
};
const _: () = {
    use hsm_dojo::hsm::{
        Approval, Attribute, AttributeValue, AuditChunk, AuditEvent, AuditLog, AuditResponse,
        CHUNK_EVENTS, Card, CertificateKind, Change, Class, Client, CloseReason, Closing,
        DeviceKind, Flag, Flags, Hsm, HsmError, HsmType, Key, KeyChange, KeyCounts, KeyFamily,
        KeyList, KeyOperation, KeyQuorum, LABEL_MAX, Lifetime, MaskedKey, MaskedUser,
        MtlsOperation, MutualTls, Opcode, Operation, PAGE_SIZE, Policy, Proof, PublicKey,
        RECORD_LENGTH, Reply, Requirement, Service, SessionHandle, SignatureVerdict, Source,
        TOKEN_LIFETIME_SECONDS, TOKENS_MAX, Token, TokenScope, TrustAnchor, TrustVerdict,
        USERS_MAX, User, UserType, Verdict, extract_certificates, first_certificate,
        is_valid_user_name, key_pages, user_pages,
    };
};
const _: () = {
    use hsm_dojo::hsm_text::{
        RawRecord, error_text, hardware_lines, parse_user_type, response_text, user_type_name,
    };
};
const _: () = {
    use hsm_dojo::inferred::{
        ATTRIBUTE_READ_ONLY_CODE, BAD_ATTRIBUTE_CODE, BAD_AUTHENTICATION_DATA_CODE,
        BAD_PUBLIC_KEY_CODE, BAD_SERVICE_CODE, BAD_SIGNATURE_CODE, FOREIGN_MASKED_OBJECT_CODE,
        INVALID_INPUT_CODE, KEY_USE_DENIED_CODE, KMU_FIRST_CODE, KMU_NO_DAEMON_CODE,
        NO_CERTIFICATE_CODE, NO_SUCH_TOKEN_CODE, NOT_LOGGED_IN_CODE, NOT_PERMITTED_CODE,
        OBJECT_EXISTS_CODE, QUORUM_MISSING_CODE, QUORUM_NOT_ENABLED_CODE, TOO_MANY_KEYS_CODE,
        TOO_MANY_TOKENS_CODE, TOO_MANY_USERS_CODE, TWO_FACTOR_ENABLED_CODE, USER_BUSY_CODE,
        USER_EXISTS_CODE, USER_OWNS_KEYS_CODE, fill,
    };
};
const _: () = {
    use hsm_dojo::kmu::{Context, Daemon, DaemonState, Kmu, PROGRAM, Wording};
};
const _: () = {
    use hsm_dojo::kmu::table::{COMMANDS, Flag, KmuCommand, complete, find, passwords};
};
const _: () = {
    use hsm_dojo::lab::{
        Attempt, CUSTOM_ID_PREFIX, ChunkKey, ChunkReader, ChunkWriter, ChunkedSave, CustomLesson,
        Done, EditRequest, Editing, Effect, FILE_MAX, FIRST_TERMINAL, Fault, GoalResult, Input,
        LINE_MAX, Lab, LineError, LoadError, NodeChange, Outcome, Own, Preparation, Prompt,
        PromptKind, Recorded, RecordedInput, RecordingEntry, SAVE_FORMAT, SavedLab, SavedParts,
        Start, TaskOptions, TerminalId, is_chunked, referenced_chunks,
    };
};
const _: () = {
    use hsm_dojo::lab::chunks::{
        AccountChunks, ChunkKey, ChunkReader, ChunkSource, ChunkWriter, DeviceChunks, HsmChunks,
        is_log_chunk, reachable, references,
    };
};
const _: () = {
    use hsm_dojo::lab::staging::{StagingError, apply};
};
const _: () = {
    use hsm_dojo::platform::{
        Edition, Element, Interaction, Newer, Record, Report, ResumeFrom, Standard, read, write,
    };
};
const _: () = {
    use hsm_dojo::platform::cmi5::{
        Launch, LaunchData, Statement, Timestamps, Verb, closing_batch, closing_record,
    };
};
const _: () = {
    use hsm_dojo::platform::packing::{pack, unpack};
};
const _: () = {
    use hsm_dojo::program::{Event, FileFailure, FileRequest, InputKind, Outcome, Waiting};
};
const _: () = {
    use hsm_dojo::results::{
        AttemptEntry, BlockingRunner, Checked, CheckedResult, Claim, ClaimIds, Class, ClassReport,
        Common, CommonMistake, Dated, DatedAttempt, Entry, ExamEnd, ExerciseSummary, Grade,
        GradeOutcome, LearnerRow, Mistake, NAME_MAX, Opened, ParsedResult, ReplayRunner,
        ResultFile, Row, Runner, TranscriptEntry, VERIFICATION_DISCLAIMER, VERSION, Verdict,
        Warning, WarningKind, check, check_blocking, csv, full_transcript, gradebook_csv, grades,
        input_transcript, remarks, run_blocking, sample_class, verify, verify_blocking,
        with_checksum,
    };
};
const _: () = {
    use hsm_dojo::review::{Finding, Review, ReviewCheck, ReviewStatus, run, status_label};
};
const _: () = {
    use hsm_dojo::runbook::{
        Entry, NOTICE, Runbook, RunbookPart, RunbookStep, SIGN_OFF, Secret, Variable,
    };
};
const _: () = {
    use hsm_dojo::saved::{
        BYTES_MAX, Error, Lazy, Value, from_value, is_default, is_too_deep, parse, parse_any_size,
        read, to_value, write, write_pretty,
    };
};
const _: () = {
    use hsm_dojo::secret::{Salt, Secret, mask_stand_ins, stand_in, with_stand_ins};
};
const _: () = {
    use hsm_dojo::service::{
        Account, ApiError, Backup, BackupList, BackupSummary, Call, ClusterImage, ClusterRecord,
        Clusters, HsmPhase, KMS_USER, KeyStore, POLL_STEP_MICROS, Pending, PendingChange,
        PendingHsm, Phase, Record, Request, Service, Slot, Stop, invoke,
    };
};
const _: () = {
    use hsm_dojo::service::identity::{Identity, pem};
};
const _: () = {
    use hsm_dojo::service::network::{
        ACCOUNT, DEFAULT_GROUP, Group, HSM_PORTS, INSTANCE, Network, Placement, RDP_PORT, REGION,
        Rule, SSH_PORT, SUBNETS, SecurityGroup, StandardSubnet, Subnet, SubnetList, VPC, VPC_CIDR,
        Vpc, ZONES, cidr_contains, is_region,
    };
};
const _: () = {
    use hsm_dojo::service::table::{
        Bounds, Member, OPERATIONS, Operation, Paging, Pattern, Service, Shape, is_region,
        kebab_case, optional, title,
    };
};
const _: () = {
    use hsm_dojo::service::validation::{Constraint, Step, Violation, violations};
};
const _: () = {
    use hsm_dojo::text::{
        MASK, Meaning, Span, Text, encoding_flaw, escape_bidi, escape_control, find_placeholder,
        has_mask, words,
    };
};
const _: () = {
    use hsm_dojo::tty::run;
};
const _: () = {
    use hsm_dojo::tty::library::{Backend, BackendLock, Caller, Module};
};
const _: () = {
    use hsm_dojo::view::{
        AccountView, AuditColumns, AuditFilter, AuditRow, Block, COMPLETED_EARLY_HEADING,
        CONCEALED_MESSAGE, Card, ClusterCard, CommandRow, Credentials, Diagram, FINDINGS_HEADING,
        FileRow, GLOSSARY, Gate, History, HsmCard, HsmIcon, HsmStatus, KeyRow, Link, LinkState,
        Login, MISSING_HEADING, MISTAKES_HEADING, MachineCard, PAGE_BLOCKS, Page, Picture, Pulse,
        Pulses, RECAP_HEADING, SAVED_LINES, SCREEN_LINES, SETTINGS, SITUATION_HEADING, Screen,
        ScreenPosition, Setting, SettingGroup, Settings, Summary, Term, TrustLink, UserCell,
        UserLine, UserRow, WIDTHS, Zone, audit, break_long_commands, commands, completion_heading,
        credentials, diagram, file, format_duration, format_minutes, format_stopwatch,
        hsm_description, important_users, input_lines, installed_tools, is_long_line, keys,
        last_completed_step, listing, mark_terms, mistakes, pending_change, percentage,
        plain_sentence, pluralize, purpose, raw_audit_log, reference_tools, step_position, summary,
        tool_name, trust_chain, users,
    };
};
const _: () = {
    use hsm_dojo::view::editing::{
        Edit, EditorKey, EditorKeys, KeyResponse, Nano, OpenFile, Readline, TextBuffer, Vi,
        complete, word_at,
    };
};
