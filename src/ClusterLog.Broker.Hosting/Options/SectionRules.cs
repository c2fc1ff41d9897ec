using ClusterLog.Storage.Objects;
using static ClusterLog.Broker.Foundation.Options.TieredStorageOptions;

namespace ClusterLog.Broker.Hosting.Options;

/// <summary>The valid values of the settings of tiered storage, backups and authentication.</summary>
internal static class SectionRules
{
    public static IEnumerable<OptionRule> All() =>
    [
        new("TieredStorage.Location", o => Shown(o.TieredStorage.Location), _ => StoreLocation.Expected,
            o => o.TieredStorage.Location.Length == 0 || StoreLocation.IsValid(o.TieredStorage.Location)),
        new("TieredStorage.Endpoint", o => Shown(o.TieredStorage.Endpoint),
            _ => "an http or https URL without credentials",
            o => o.TieredStorage.Endpoint.Length == 0 || StoreLocation.IsEndpoint(o.TieredStorage.Endpoint)),
        new("Backup.Location", o => Shown(o.Backup.Location), _ => StoreLocation.Expected,
            o => o.Backup.Location.Length == 0 || StoreLocation.IsValid(o.Backup.Location)),
        new("Backup.Endpoint", o => Shown(o.Backup.Endpoint), _ => "an http or https URL without credentials",
            o => o.Backup.Endpoint.Length == 0 || StoreLocation.IsEndpoint(o.Backup.Endpoint)),
        new("Backup.KeyFile", o => o.Backup.KeyFile,
            _ => "a key file; required with Backup.Location and Encryption.KeyFile",
            o => o.Backup.KeyFile.Length > 0 || o.Backup.Location.Length == 0 || o.Encryption.KeyFile.Length == 0),
        new("Authentication.Oidc.Issuer", o => $"\"{o.Authentication.Oidc.Issuer}\"",
            _ => "nothing, an https URL, or an http URL on loopback",
            o => o.Authentication.Oidc.Issuer.Length == 0
                || (Uri.TryCreate(o.Authentication.Oidc.Issuer, UriKind.Absolute, out var url)
                    && url is { Scheme: "https" } or { Scheme: "http", IsLoopback: true })),
        new("Authentication.Oidc.Audience", _ => "nothing", _ => "a non-empty string; required with an issuer",
            o => o.Authentication.Oidc.Issuer.Length == 0
                || !string.IsNullOrWhiteSpace(o.Authentication.Oidc.Audience)),
        new("Authentication.Oidc.UserClaim", _ => "nothing", _ => "a claim name",
            o => o.Authentication.Oidc.UserClaim.Length > 0),
    ];
}
