namespace ClusterLog.Protocol.Security;

/// <summary>The shorthand that people type: a bare principal is a user, and a trailing <c>*</c> makes a resource name a prefix.</summary>
internal static class AclText
{
    public static string ToPrincipal(string text) =>
        Array.Find([SecurityNames.UserPrefix, SecurityNames.RolePrefix], known => text.StartsWith(known, StringComparison.OrdinalIgnoreCase))
            is { } prefix ? prefix + text[prefix.Length..] : SecurityNames.UserPrefix + text;

    public static AclEntry ToEntry(string principal, AclResourceType type, string name, AclOperation operation) => name is [_, .., '*']
        ? new(ToPrincipal(principal), type, name[..^1], operation) { IsPrefix = true }
        : new(ToPrincipal(principal), type, name, operation);
}
