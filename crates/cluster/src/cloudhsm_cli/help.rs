//! Help text that AWS has published, copied exactly except for trailing spaces
//! (`docs/reference/cloudhsm-cli.md` §6).

pub(super) const CLUSTER_ACTIVATE: &str = "\
Activate a cluster

This command will set the initial Admin password. This process will cause your CloudHSM cluster to
move into the ACTIVE state.

USAGE:
    cloudhsm-cli cluster activate [OPTIONS] [--password <PASSWORD>]

OPTIONS:
        --password <PASSWORD>
            Optional: Plaintext activation password If you do not include this argument you will be
            prompted for it.";

pub(super) const LOGIN: &str = "\
Login to your cluster

USAGE:
    cloudhsm-cli login [OPTIONS] --username <USERNAME> --role <ROLE> [SUBCOMMAND]

OPTIONS:
        --config <CONFIG>        [default: /opt/cloudhsm/etc/cloudhsm-cli.cfg]
        --password <PASSWORD>    Optional: Plaintext user's password. If you do not include this
                                 argument you will be prompted for it
        --role <ROLE>            Role the user has in the Cluster [possible values: crypto-user,
                                 admin]
        --username <USERNAME>    Username to access the Cluster

SUBCOMMANDS:
    help              Print this message or the help of the given subcommand(s)
    mfa-token-sign    Login with token-sign mfa";

pub(super) const LOGIN_MFA_TOKEN_SIGN: &str = "\
Login with token-sign mfa

USAGE:
    login --username <USERNAME> --role <ROLE> mfa-token-sign --token <TOKEN>

OPTIONS:
        --token <TOKEN>    Filepath where the unsigned token file will be written";

pub(super) const LOGOUT: &str = "\
Logout of your cluster

USAGE:
    logout

OPTIONS:
    -h, --help       Print help information
    -V, --version    Print version information";

pub(super) const USER_LIST: &str = "\
List the users in your cluster

USAGE:
    user list";

pub(super) const USER_CREATE: &str = "\
Create a new user

Usage: cloudhsm-cli user create [OPTIONS] --username <USERNAME> --role <ROLE> [--password <PASSWORD>]

Options:
      --username <USERNAME>
          Username to access the HSM cluster

      --role <ROLE>
          Role the user has in the cluster

          Possible values:
          - crypto-user: A CryptoUser has the ability to manage and use keys
          - admin:       An Admin has the ability to manage user accounts

      --password <PASSWORD>
          Optional: Plaintext user's password. If you do not include this argument you will be prompted for it

      --approval <APPROVAL>
          Filepath of signed quorum token file to approve operation";

pub(super) const USER_CHANGE_PASSWORD: &str = "\
Change a user's password

    Usage:
        cloudhsm-cli user change-password [OPTIONS] --username <USERNAME> --role <ROLE> [--password <PASSWORD>]

    Options:

      --username <USERNAME>
          Username of the user that will be modified

      --role <ROLE>
          Role the user has in the cluster

          Possible values:
          - crypto-user: A CryptoUser has the ability to manage and use keys
          - admin:       An Admin has the ability to manage user accounts

      --password <PASSWORD>
          Optional: Plaintext user's password. If you do not include this argument you will be prompted for it

      --approval <APPROVAL>
          Filepath of signed quorum token file to approve operation

      --deregister-mfa <DEREGISTER-MFA>
          Deregister the user's mfa public key, if present

      --deregister-quorum <DEREGISTER-QUORUM>
          Deregister the user's quorum public key, if present";

pub(super) const USER_DELETE: &str = "\
Delete a user

Usage: user delete [OPTIONS] --username <USERNAME> --role <ROLE>

Options:
      --username <USERNAME>
          Username to access the HSM cluster

      --role <ROLE>
          Role the user has in the cluster

          Possible values:
          - crypto-user: A CryptoUser has the ability to manage and use keys
          - admin:       An Admin has the ability to manage user accounts

      --approval <APPROVAL>
          Filepath of signed quorum token file to approve operation";

pub(super) const USER_REPLICATE: &str = "\
Replicate a user from a source to a destination cluster

Usage: user replicate --username <USERNAME> --role <ROLE> --source-cluster-id <SOURCE_CLUSTER_ID> --destination-cluster-id <DESTINATION_CLUSTER_ID>

Options:
      --username <USERNAME>
          Username of the user to replicate

      --role <ROLE>
          Role the user has in the cluster

          Possible values:
          - crypto-user: A CryptoUser has the ability to manage and use keys
          - admin:       An Admin has the ability to manage user accounts

      --source-cluster-id <SOURCE_CLUSTER_ID>
          Source cluster ID

      --destination-cluster-id <DESTINATION_CLUSTER_ID>
          Destination cluster ID

  -h, --help
          Print help (see a summary with '-h')";

pub(super) const USER_CHANGE_MFA: &str = "\
Change a user's Mfa Strategy

Usage:
    user change-mfa <COMMAND>

Commands:
  token-sign  Register or Deregister a public key using token-sign mfa strategy
  help        Print this message or the help of the given subcommand(s)";

pub(super) const USER_CHANGE_MFA_TOKEN_SIGN: &str = "\
Register or Deregister a public key using token-sign mfa strategy

Usage: user change-mfa token-sign [OPTIONS] --username <USERNAME> --role <ROLE> <--token <TOKEN>|--deregister>

Options:
      --username <USERNAME>
          Username of the user that will be modified

      --role <ROLE>
          Role the user has in the cluster

          Possible values:
          - crypto-user: A CryptoUser has the ability to manage and use keys
          - admin:       An Admin has the ability to manage user accounts

      --change-password <CHANGE_PASSWORD>
          Optional: Plaintext user's password. If you do not include this argument you will be prompted for it

      --token <TOKEN>
          Filepath where the unsigned token file will be written. Required for enabling MFA for a user

      --approval <APPROVAL>
          Filepath of signed quorum token file to approve operation

      --deregister
          Deregister the MFA public key, if present

      --change-quorum
          Change the Quorum public key along with the MFA key";

pub(super) const USER_CHANGE_QUORUM_REGISTER: &str = "\
Register a user for quorum authentication with a public key

Usage: user change-quorum token-sign register --public-key <PUBLIC_KEY> --signed-token <SIGNED_TOKEN>

Options:
      --public-key <PUBLIC_KEY>      Filepath to public key PEM file
      --signed-token <SIGNED_TOKEN>  Filepath with token signed by user private key";

pub(super) const QUORUM_GENERATE: &str = "\
Generate a token

Usage: quorum token-sign generate --service <SERVICE> --token <TOKEN>

Options:
      --service <SERVICE>
          Service the token will be used for

          Possible values:
          - user:
            User management service is used for executing quorum authenticated user management operations
          - quorum:
            Quorum management service is used for setting quorum values for any quorum service
          - registration:
            Registration service is used for registering a public key for quorum authentication

      --token <TOKEN>
          Filepath where the unsigned token file will be written";

pub(super) const QUORUM_LIST: &str = "\
List the token-sign tokens in your cluster

Usage: quorum token-sign list";

pub(super) const QUORUM_LIST_VALUES: &str = "\
List current quorum values

Usage: quorum token-sign list-quorum-values";

pub(super) const QUORUM_SET_VALUE: &str = "\
Set a quorum value

Usage: quorum token-sign set-quorum-value [OPTIONS] --service <SERVICE> --value <VALUE>

Options:
      --service <SERVICE>
          Service the token will be used for

          Possible values:
          - user:
            User management service is used for executing quorum authenticated user management operations
          - quorum:
            Quorum management service is used for setting quorum values for any quorum service

      --value <VALUE>
          Value to set for service

      --approval <APPROVAL>
          Filepath of signed quorum token file to approve operation";

pub(super) const QUORUM_LIST_TIMEOUTS: &str = "\
List timeout durations in seconds for token validity

Usage: quorum token-sign list-timeouts";

pub(super) const QUORUM_SET_TIMEOUT: &str = "\
Set timeout duration in seconds for token validity

Usage: quorum token-sign set-timeout <--generated <GENERATED> |--approved <APPROVED>>

Options:
      --generated <GENERATED>    Timeout period in seconds for a generated (non-approved) token to be approved
      --approved <APPROVED>    Timeout period in seconds for an approved token to be used to execute a quorum operation";

pub(super) const QUORUM_DELETE: &str = "\
Delete one or more Quorum Tokens

Usage: quorum token-sign delete --scope <SCOPE>

Options:
      --scope <SCOPE>
          Scope of which token(s) will be deleted

          Possible values:
          - user: Deletes all token(s) of currently logged in user
          - all:  Deletes all token(s) on the HSM";

/// The help for `crypto sign ml-dsa`. It's stored verbatim because its layout differs from the
/// generated help of the other `crypto` commands (`docs/reference/cloudhsm-cli-keys.md` §5.1).
pub(super) const CRYPTO_SIGN_ML_DSA: &str = "\
Signs data with a ML-DSA private key

Usage: crypto sign ml-dsa [OPTIONS] --key-filter <KEY_FILTER> --data-type <DATA_TYPE> --hash-function <HASH_FUNCTION>

Options:
      --key-filter <KEY_FILTER>
          The key reference or a list of key attributes to filter for a key to sign with

      --hash-function <HASH_FUNCTION>
          The hash function to use with ML-DSA. [possible values: shake256]

      --data <DATA>
          Data to be signed

      --data-path <DATA_PATH>
          Path to file containing data to be signed

      --data-type <DATA_TYPE>
          Specifies if the data is raw or has been processed using external mu. [possible values: raw, external-mu]

      --approval <APPROVAL>
          File path of signed quorum token file to approve operation. Necessary for keys with quorum enabled

  -h, --help
          Print help";

/// The help for deregistering a mutual TLS trust anchor
/// (`docs/reference/cloudhsm-cli-keys.md` §6.2).
pub(super) const MTLS_DEREGISTER: &str = "\
Deregister a trust anchor for mtls

Usage: cluster mtls deregister-trust-anchor [OPTIONS] --certificate-reference [<CERTIFICATE_REFERENCE>...]

Options:
      --certificate-reference <CERTIFICATE_REFERENCE>  A hexadecimal or decimal certificate reference
      --cluster-id <CLUSTER_ID>                        Unique Id to choose which of the clusters in the config file to run the operation against. If not provided, will fall back to the value provided when interactive mode was started, or error
      --approval <APPROVAL>                            Filepath of signed quorum token file to approve operation
  -h, --help                                           Print help";

/// The last entry in [`QUORUM_GENERATE`]'s service list. For newer SDK releases, this text is
/// replaced with [`NEWER_SERVICES`].
pub(super) const REGISTRATION_SERVICE: &str = "\
- registration:
            Registration service is used for registering a public key for quorum authentication";

/// The end of the service list in [`QUORUM_GENERATE`] for Client SDK 5.17 and later
/// (`docs/reference/cloudhsm-cli-keys.md` §7.2).
pub(super) const NEWER_SERVICES: &str = "\
- cluster:
            Cluster management service is used for executing quorum for cluster wide configuration managements like mtls enforcement, mtls registration and mtls deregistration
          - registration:
            Registration service is used for registering a public key for quorum authentication
          - key-usage:
            Key usage service is used for executing quorum authenticated key usage operations
          - key-management:
            Key management service is used for executing quorum authenticated key management operations";
