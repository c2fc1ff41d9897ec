using ClusterLog.Protocol.Security;

namespace ClusterLog.Links.Acls;

/// <summary>The resource names that an ACL covers: one name, or all names with a prefix, which may be empty.</summary>
internal readonly record struct NameScope(string Text, bool IsPrefix)
{
    public static NameScope All => new("", IsPrefix: true);

    public static NameScope Of(string name) => new(name, IsPrefix: false);

    public static NameScope Of(AclEntry acl) =>
        acl is { ResourceName: SecurityNames.Any, IsPrefix: false } ? All : new(acl.ResourceName, acl.IsPrefix);

    /// <summary>The smallest scope that covers a link's pattern, and whether it covers nothing else.</summary>
    public static (NameScope Scope, bool IsExact) OfPattern(string pattern) =>
        pattern.IndexOf('*', StringComparison.Ordinal) is >= 0 and var star
            ? (new(pattern[..star], IsPrefix: true), !pattern.AsSpan(star).ContainsAnyExcept('*'))
            : (Of(pattern), true);

    public bool Covers(NameScope other) =>
        IsPrefix ? other.Text.StartsWith(Text, StringComparison.Ordinal) : this == other;

    public bool Covers(string name) => Covers(Of(name));

    /// <summary>Null if they share no name.</summary>
    public NameScope? Intersect(NameScope other) => Covers(other) ? other : other.Covers(this) ? this : null;

    public AclEntry ApplyTo(AclEntry acl) => this == All
        ? acl with { ResourceName = SecurityNames.Any, IsPrefix = false }
        : acl with { ResourceName = Text, IsPrefix = IsPrefix };
}
