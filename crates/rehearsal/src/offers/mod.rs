//! Matches placeholders to the lab's own resources, or makes up a value where any will do.

pub(crate) mod usage;

use dojo_base::clock::Era;
use dojo_cluster::{
    hsm::Class,
    service::network::{ACCOUNT, INSTANCE, REGION, VPC},
};
use dojo_world::{KEY_FILE, World};

use self::usage::Role;
use crate::{
    contents,
    placeholders::{Placeholder, key},
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Resource {
    Fixed(&'static str),
    Cluster,
    Group,
    HsmAddress,
    HsmId,
    ClientAddress,
    Subnet,
    Subnets,
    Zone,
    Backup,
    Vpc,
    Region,
    HsmType,
    HsmAddresses,
    /// The last of a list such as `<subnet 1> <subnet 2> <subnet N>`.
    LastSubnet,
    KeyHandle(Option<Class>),
    KeyReference(Option<Class>),
    KeyStore,
    /// A made-up username, label, or tag. Any valid one behaves the same way.
    Name,
    /// Any other made-up value, such as the name of a file that might not exist.
    MadeUp,
}

/// A resource that a placeholder seems to name.
pub(crate) struct Offer {
    resource: Resource,
    /// The value, if it's made up.
    text: String,
    /// Which one of several, counting from 0.
    index: usize,
    /// Whether it belongs to a cluster that was restored from a backup.
    is_restored: bool,
}

fn key_class(name: &str) -> Option<Class> {
    [
        (regex!("pub"), Class::Public),
        (regex!("priv|signing"), Class::Private),
        (regex!("wrapping|aes|secret|symmetric"), Class::Secret),
    ]
    .into_iter()
    .find_map(|(pattern, class)| pattern.is_match(name).then_some(class))
}

/// Returns the file name in `name`, or else a word that's valid as a username, label, or tag.
fn made_up(name: &str, role: Option<Role>) -> String {
    const USERNAME_MAX: usize = 31;
    if role != Some(Role::User)
        && let Some(file) = regex!(r"(?i)(?:path.to.)?(\w[\w.-]*\.\w+)$").captures(name)
    {
        return file[1].to_owned();
    }
    let word = key(name)
        .escape_default()
        .filter(char::is_ascii_alphanumeric)
        .collect::<String>();
    word[word.len().saturating_sub(USERNAME_MAX)..].to_owned()
}

impl Offer {
    pub(crate) fn of(placeholder: &Placeholder) -> Option<Self> {
        if placeholder.is_secret {
            return None;
        }
        let names = || placeholder.variable.iter().chain([&placeholder.name]);
        let own = placeholder.key();
        let made_up = || Self::stand_in(placeholder);
        let is_free = |name: &str| {
            regex!(
                r"(?i)(user|officer|label|file|path|tag|alias|description)[ _-]?(name|key|value)?",
                r"[ _-]?\d*$|^path.to|\w\.[a-z]{2,5}$"
            )
            .is_match(name)
        };
        let by_name = names().find_map(|name| Self::named(&key(name)));
        let offer = |resource| Some(Self::new(resource, &own));
        match placeholder.role {
            Some(Role::Unused) => Some(made_up()),
            // The option says whether a key is given by handle or by reference.
            Some(Role::Lab(Resource::KeyHandle(class))) => {
                offer(Resource::KeyHandle(key_class(&own).or(class)))
            }
            Some(Role::Lab(Resource::KeyReference(_))) => {
                offer(Resource::KeyReference(key_class(&own)))
            }
            Some(Role::Lab(resource)) => by_name.or_else(|| offer(resource)),
            Some(Role::Admin) => by_name.or_else(|| offer(Resource::Fixed("admin"))),
            Some(_) => by_name.or_else(|| Some(made_up())),
            None => by_name.or_else(|| names().any(|name| is_free(name)).then(made_up)),
        }
    }

    /// Makes up a value.
    pub(crate) fn stand_in(placeholder: &Placeholder) -> Self {
        /// Keeps a password within an HSM's limit of 32 characters.
        const PASSWORD_SUFFIX_MAX: usize = 24;
        let role = placeholder.role;
        let value = made_up(&placeholder.name, role);
        let own = key(placeholder.variable.as_ref().unwrap_or(&placeholder.name));
        let is_name = match role {
            Some(role) => matches!(role, Role::User | Role::Admin | Role::Label),
            None => regex!("user|officer|label|owner").is_match(&own) && !own.contains("file"),
        };
        let (resource, text) = if placeholder.is_secret {
            let suffix = &value[value.len().saturating_sub(PASSWORD_SUFFIX_MAX)..];
            (Resource::MadeUp, format!("Fetched-{suffix}"))
        } else if is_name {
            (Resource::Name, value)
        } else {
            (Resource::MadeUp, value)
        };
        Self {
            text,
            ..Self::new(resource, "")
        }
    }

    /// Returns `true` if a real value could make a command behave differently.
    pub(crate) const fn is_arbitrary(&self) -> bool {
        matches!(self.resource, Resource::MadeUp)
    }

    /// Returns `true` if the lab picks one of several resources that aren't interchangeable.
    pub(crate) const fn is_pick(&self) -> bool {
        use Resource as R;
        matches!(
            self.resource,
            R::Subnet | R::Subnets | R::LastSubnet | R::Zone | R::KeyHandle(_) | R::KeyReference(_)
        )
    }

    /// The placeholder's `key` says which one of several it is.
    fn new(resource: Resource, key: &str) -> Self {
        let is_second = regex!("second|2$|hsm2|(subnet|az|zone)b$").is_match(key);
        let is_third = regex!("third|3$|hsm3|(subnet|az|zone)c$").is_match(key);
        let later = [is_second, is_third].iter().position(|it| *it);
        Self {
            resource,
            text: String::new(),
            index: later.map_or(0, |position| position + 1),
            is_restored: regex!("^(test|restored|standby)").is_match(key),
        }
    }

    /// Finds the resource that a placeholder's `key` names.
    fn named(key: &str) -> Option<Self> {
        let name = regex!("^(your|the|my|aws|cloud|test|restored|first|second|third|final)+|[123]")
            .replace_all(key, "");
        let (_, resource) = [
            (
                regex!("^(hsm)?(cluster|standby)(id|x+)?$"),
                Resource::Cluster,
            ),
            (
                regex!("^(hsm|cluster)*(securitygroup|sg)(id)?$|^clustergroup$"),
                Resource::Group,
            ),
            (
                regex!("^((hsm|eni)+(private)?)?ip(address)?(of.*hsms?)?$"),
                Resource::HsmAddress,
            ),
            (
                regex!("^(hsm|eni)*ip(s|addresses)(of.*hsms?)?$"),
                Resource::HsmAddresses,
            ),
            (regex!("^hsmtype$"), Resource::HsmType),
            (regex!("^subnet(id)?n$"), Resource::LastSubnet),
            (regex!("handle$"), Resource::KeyHandle(key_class(key))),
            (
                regex!("keyref(erence)?$"),
                Resource::KeyReference(key_class(key)),
            ),
            (regex!("^admin(user)?(name)?$"), Resource::Fixed("admin")),
            (regex!("^hsmid$"), Resource::HsmId),
            (regex!("^(custom)?(key)?storeid$"), Resource::KeyStore),
            (
                regex!("^(client|instance|ec|private|public)+ip(address)?$"),
                Resource::ClientAddress,
            ),
            (regex!("^(private)?subnet(id|[abc])?$"), Resource::Subnet),
            (regex!("^(private)?subnet(id)?s$"), Resource::Subnets),
            (regex!("^(az|(availability)?zone)[abc]?$"), Resource::Zone),
            (regex!("^backupid$"), Resource::Backup),
            (regex!("^(default)?region$"), Resource::Region),
            (regex!("^destinationregion$"), Resource::Fixed("us-east-1")),
            (
                regex!("days.*(retain|backup)|retention"),
                Resource::Fixed("90"),
            ),
            (regex!("^accountid$"), Resource::Fixed(ACCOUNT)),
            (regex!("^vpcid$"), Resource::Vpc),
            (
                regex!("^(client|ec)?instanceid$"),
                Resource::Fixed(INSTANCE),
            ),
            (regex!("^sshkey(file|path)?$"), Resource::Fixed(KEY_FILE)),
        ]
        .into_iter()
        .find(|(pattern, _)| pattern.is_match(&name))?;
        Some(Self::new(resource, key))
    }

    /// Returns the value if it doesn't depend on the lab, as with a made-up username.
    pub(crate) fn made_up_value(self) -> Option<String> {
        match self.resource {
            Resource::Name | Resource::MadeUp => Some(self.text),
            Resource::Fixed(value @ "admin") => Some(value.to_owned()),
            _ => None,
        }
    }

    /// Returns `None` if the resource doesn't exist yet.
    pub(crate) fn value(&self, world: &World) -> Option<String> {
        let account = world.effective_account();
        let records = || account.clusters.iter().rev();
        let record = records().find(|record| record.source_backup().is_some() == self.is_restored);
        let hsm = || record?.cluster.nodes().get(self.index);
        let placement = record.or(records().next()).map(|record| &record.placement);
        let region = placement.map_or(REGION, |it| &it.region);
        let vpc = placement
            .filter(|it| it.region != REGION)
            .map_or(VPC, |it| &it.vpc);
        let all_subnets = || account.network.subnets.iter();
        let mut subnets =
            all_subnets().filter(|subnet| subnet.placement.vpc == vpc && !subnet.is_public());
        let newest_key = |class: Option<Class>| {
            contents::keys(&record?.cluster)
                .filter(|key| class.is_none_or(|class| key.class == class))
                .max_by_key(|key| (key.created, key.handle))
                .map(|key| key.handle)
        };
        Some(match self.resource {
            Resource::Fixed(value) if self.index == 0 => value.to_owned(),
            Resource::Region if self.index == 0 => region.to_owned(),
            Resource::Fixed(_) | Resource::Region => return None,
            Resource::Name | Resource::MadeUp => self.text.clone(),
            Resource::KeyStore => account.key_stores.last()?.id.clone(),
            Resource::HsmType if world.era() == Era::Y2023 => "hsm1.medium".into(),
            Resource::HsmType => "hsm2m.medium".into(),
            Resource::HsmAddresses => {
                let addresses: Vec<_> = record?
                    .cluster
                    .nodes()
                    .iter()
                    .map(|node| node.eni_ip.as_str())
                    .collect();
                (!addresses.is_empty()).then(|| addresses.join(" "))?
            }
            Resource::LastSubnet => subnets.nth(2).map(|it| it.id.clone()).unwrap_or_default(),
            Resource::KeyHandle(class) => newest_key(class)?.to_string(),
            Resource::KeyReference(class) => format!("{:#018x}", newest_key(class)?),
            Resource::Cluster if self.index > 0 => {
                account.clusters.get(self.index)?.cluster.id().to_owned()
            }
            Resource::Cluster => record?.cluster.id().to_owned(),
            Resource::Vpc => account.network.vpcs.last()?.placement.vpc.clone(),
            Resource::Group => record?.security_group.clone(),
            Resource::HsmAddress => hsm()?.eni_ip.clone(),
            Resource::HsmId => hsm()?.hsm().id().to_owned(),
            Resource::ClientAddress => account.instance_address.clone(),
            Resource::Subnet => subnets.nth(self.index)?.id.clone(),
            Resource::Subnets => subnets
                .map(|subnet| subnet.id.as_str())
                .collect::<Vec<_>>()
                .join(" "),
            Resource::Zone => {
                let own = record.and_then(|record| record.subnets.get(self.index));
                let subnet = all_subnets().find(|it| Some(&it.id) == own);
                subnet.or_else(|| subnets.nth(self.index))?.zone.clone()
            }
            Resource::Backup => {
                // A deleted cluster has no record, but its backups remain.
                let original = records().find(|record| record.source_backup().is_none())?;
                let backup = account.backups.iter().rfind(|backup| {
                    (backup.cluster_id() != original.cluster.id()) == self.is_restored
                        && backup.source_id().is_none()
                });
                backup?.id.clone()
            }
        })
    }
}
