using ClusterLog.Protocol;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Broker.State.Accounts;

/// <summary>Checks a change of a tenant before it is proposed. Each check returns an error message, or null.</summary>
internal static class TenantValidation
{
    // Short enough that a virtual host named after the tenant is stored without a hash.
    private const int NameLengthMax = 48;
    private const int PrefixLengthMax = 56;
    private const int AdministratorsMax = 32;

    // The gateways create resources under these for all of their users.
    private static readonly string[] ReservedPrefixes = [RouteGraph.SourcePrefix, "amq."];

    public static string PrefixOf(TenantChange change) => change.Prefix.Length > 0 ? change.Prefix : change.Name + ".";

    public static string? Check(TenantChange change) => change switch
    {
        _ when !Enum.IsDefined(change.Action) => $"Action {change.Action} is unknown.",
        _ when !IsName(change.Name, NameLengthMax) || change.Name.Contains('.') =>
            $"A tenant name has 1 to {NameLengthMax} letters, digits, '-' or '_', and starts with a letter or digit.",
        { Action: not TenantAction.Create, Prefix.Length: > 0 } => "The prefix of a tenant cannot be changed.",
        { Action: TenantAction.Create } when CheckPrefix(PrefixOf(change)) is { } error => error,
        { Settings: { StoredBytes: < 0 } or { Partitions: < 0 } or { Definitions: < 0 } } =>
            "A limit cannot be negative. Use 0 for unlimited.",
        { Settings.Administrators.Count: > AdministratorsMax } =>
            $"A tenant has at most {AdministratorsMax} administrators. Use a role for more.",
        _ => change.Settings.Administrators?.Select(CheckAdministrator).OfType<string>().FirstOrDefault(),
    };

    // These two rules keep out the internal topics, "replies", "admin" and "ANONYMOUS".
    private static string? CheckPrefix(string prefix) =>
        !IsName(prefix, PrefixLengthMax) || prefix[^1] is not ('.' or '-' or '_')
            ? $"A prefix has 2 to {PrefixLengthMax} characters of a topic name, starts with a letter or digit, "
                + "and ends with '.', '-' or '_'."
            : ReservedPrefixes.Where(reserved => prefix.StartsWith(reserved, StringComparison.Ordinal))
                .Select(static reserved => $"The prefix '{reserved}' is reserved. Choose another name or prefix.")
                .FirstOrDefault();

    private static string? CheckAdministrator(string principal) => principal
        is SecurityNames.UserPrefix + SecurityNames.Any
        or SecurityNames.UserPrefix + SecurityNames.Anonymous
        or SecurityNames.RolePrefix + SecurityNames.Admin
            ? $"'{PrintableText.Shorten(principal)}' cannot be a tenant's administrator. Name a user, or a role other "
                + "than admin."
            : SecurityValidation.CheckPrincipal(principal);

    private static bool IsName(string text, int lengthMax) =>
        TopicName.IsValid(text) && text.Length <= lengthMax && char.IsAsciiLetterOrDigit(text[0]);
}
