using System.Net;
using System.Text;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Protocol.Security;

/// <summary>Checks a change before it is proposed. Each check returns an error message, or null.</summary>
internal static class SecurityValidation
{
    public static string? Check(SecurityChange change) => CheckShape(change)
        ?? First(change.Roles, CheckRole)
        ?? First(change.Verifiers, CheckVerifier)
        ?? First(change.Acls, CheckAcl)
        ?? change.Action switch
        {
            SecurityAction.AddAcls or SecurityAction.RemoveAcls or SecurityAction.DeleteRoles or SecurityAction.DeleteAccessKey =>
                change.User.Length > 0 ? $"{change.Action} takes no user." : null,
            not (SecurityAction.SetQuota or SecurityAction.ClearQuota) when change.User is SecurityNames.Any or SecurityNames.Anonymous =>
                $"The user name '{change.User}' is reserved.",
            _ => CheckName("user", change.User),
        };

    private static string? CheckShape(SecurityChange change) => change switch
    {
        { Action: < SecurityAction.CreateUser or > SecurityAction.DeleteAccessKey } => $"Action {(int)change.Action} is not available to clients.",
        { Action: SecurityAction.CreateAccessKey or SecurityAction.DeleteAccessKey } when !IsToken(change.KeyId, AccessKey.IdLength) =>
            $"An access key id must have {AccessKey.IdLength} letters or digits.",
        { Action: SecurityAction.CreateAccessKey } when !IsToken(change.KeySecret, AccessKey.SecretLength) =>
            $"A secret access key must have {AccessKey.SecretLength} letters or digits.",
        { Action: < SecurityAction.CreateAccessKey, KeyId.Length: > 0 } or { Action: not SecurityAction.CreateAccessKey, KeySecret.Length: > 0 } =>
            $"{change.Action} takes no access key.",
        { Acls.Count: > SecurityLimits.AclsPerChangeMax } => $"One change takes at most {SecurityLimits.AclsPerChangeMax} ACLs.",
        { Roles.Count: > SecurityLimits.RolesPerUserMax } => $"One change takes at most {SecurityLimits.RolesPerUserMax} roles.",
        _ when change.Quota.Limits().Any(static limit => limit < 0) => "A quota cannot be negative.",
        _ when !change.Verifiers.GroupBy(static verifier => verifier.Mechanism).All(AreOfOnePassword) =>
            "A mechanism takes one verifier, or two different ones with the same salt and iterations.",
        _ => null,
    };

    // SCRAM sends the salt before it learns whether the client normalizes its password.
    private static bool AreOfOnePassword(IEnumerable<ScramVerifier> verifiers) => verifiers.ToArray() switch
    {
        [_] => true,
        [var given, var normalized] => given != normalized && given.Iterations == normalized.Iterations
            && given.Salt.Span.SequenceEqual(normalized.Salt.Span),
        _ => false,
    };

    private static bool IsToken(string text, int length) => text.Length == length && text.All(char.IsAsciiLetterOrDigit);

    private static string? CheckVerifier(ScramVerifier verifier) =>
        Enum.IsDefined(verifier.Mechanism)
        && verifier.Iterations is >= ScramVerifier.IterationsMin and <= ScramVerifier.IterationsMax
        && verifier.Salt.Length is >= ScramVerifier.SaltBytes and <= SecurityLimits.SaltBytesMax
        && verifier.StoredKey.Length == ScramVerifier.KeyBytesOf(verifier.Mechanism)
        && verifier.ServerKey.Length == verifier.StoredKey.Length
            ? null
            : $"A verifier needs a known mechanism, {ScramVerifier.IterationsMin} to {ScramVerifier.IterationsMax} iterations, "
                + $"{ScramVerifier.SaltBytes} to {SecurityLimits.SaltBytesMax} bytes of salt, and keys as long as the hash.";

    // A rule that can never match is rejected: as a deny it would silently protect nothing.
    public static string? CheckAcl(AclEntry acl) =>
        CheckPrincipal(acl.Principal) ?? CheckName("resource", acl.ResourceName) ?? CheckHost(acl.Host) ?? acl switch
        {
            _ when !Enum.IsDefined(acl.ResourceType) => $"Resource type {acl.ResourceType} is unknown.",
            _ when !Enum.IsDefined(acl.Operation) => $"Operation {acl.Operation} is unknown.",
            { ResourceName: SecurityNames.Any, IsPrefix: false } => null,
            { ResourceType: AclResourceType.Cluster } => "The cluster's resource name must be the literal '*'.",
            _ when acl.ResourceName.Contains('*') =>
                $"'{PrintableText.Shorten(acl.ResourceName)}' is not a pattern. Use '*' alone, or a prefix rule "
                + "without '*'.",
            _ => null,
        };

    public static string? CheckPrincipal(string principal) =>
        principal.StartsWith(SecurityNames.UserPrefix, StringComparison.Ordinal) ? CheckName("user", principal[SecurityNames.UserPrefix.Length..])
        : principal == SecurityNames.RolePrefix + SecurityNames.Admin ? "ACLs do not apply to the admin role."
        : principal.StartsWith(SecurityNames.RolePrefix, StringComparison.Ordinal) ? CheckRole(principal[SecurityNames.RolePrefix.Length..])
        : "A principal must start with 'User:' or 'Role:'.";

    private static string? CheckHost(string host)
    {
        if (!IPAddress.TryParse(host, out var address))
        {
            return host == SecurityNames.Any ? null : "A host must be '*' or one IP address.";
        }

        var canonical = (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).ToString();
        return host == canonical ? null : $"Write the host as '{canonical}'.";
    }

    private static string? CheckRole(string role) =>
        role.AsSpan().ContainsAny('*', ',') ? "A role name cannot contain '*' or ','." : CheckName("role", role, SecurityLimits.RoleBytesMax);

    private static string? CheckName(string kind, string name, int bytesMax = SecurityLimits.NameBytesMax) =>
        name.Length == 0 || Encoding.UTF8.GetByteCount(name) > bytesMax || name.Any(char.IsControl) || name != name.Trim()
            ? $"A {kind} name must have 1 to {bytesMax} bytes, no control characters, and no space at either end."
            : null;

    private static string? First<T>(IEnumerable<T> items, Func<T, string?> check) => items.Select(check).OfType<string>().FirstOrDefault();
}
