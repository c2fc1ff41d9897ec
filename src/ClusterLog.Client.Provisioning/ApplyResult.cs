namespace ClusterLog.Client.Provisioning;

/// <summary>The result of applying a definition.</summary>
/// <param name="Changes">The changes that were made, or in a dry run would be made.</param>
/// <param name="Warnings">What was ignored or left out, and in a dry run the rights that the caller lacks.</param>
public sealed record ApplyResult(IReadOnlyList<ResourceChange> Changes, IReadOnlyList<string> Warnings);

/// <summary>What happens to a resource.</summary>
public enum ChangeAction
{
    /// <summary>It is created.</summary>
    Create,

    /// <summary>Some of its properties change.</summary>
    Update,

    /// <summary>It is deleted.</summary>
    Delete,
}

/// <summary>A change of one resource.</summary>
/// <param name="Action">What happens to it.</param>
/// <param name="Kind">Its kind, such as <c>topic</c>, <c>queue</c> or <c>acl</c>.</param>
/// <param name="Name">Its name, or a description if it has none.</param>
/// <param name="Properties">The declared properties of a new resource, or those that change.</param>
public sealed record ResourceChange(
    ChangeAction Action, string Kind, string Name, IReadOnlyList<PropertyChange> Properties)
{
    /// <summary>Returns a line such as <c>create topic orders</c>.</summary>
    public override string ToString() => $"{Action.ToString().ToLowerInvariant()} {Kind} {Name}";
}

/// <summary>A change of one property or setting.</summary>
/// <param name="Name">Its name.</param>
/// <param name="From">The old value; null if there was none.</param>
/// <param name="To">The new value.</param>
public sealed record PropertyChange(string Name, string? From, string To);
