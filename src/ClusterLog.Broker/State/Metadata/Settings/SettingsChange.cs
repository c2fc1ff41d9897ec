using System.Collections.Immutable;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// New values for some settings. The others keep theirs, so concurrent changes of different settings do not undo each
/// other. Immutable.
/// </summary>
/// <param name="Values">The new values. A setting that the change does not name has its default here.</param>
internal abstract record SettingsChange<TOwner>(TOwner Values)
{
    /// <summary>The settings that change.</summary>
    public ImmutableHashSet<SettingDescriptor<TOwner>> Named { get; init; } = [];

    /// <summary>The settings after this change, without validation.</summary>
    public virtual TOwner ApplyTo(TOwner settings) =>
        Named.Aggregate(settings, (changed, setting) => setting.Copy(Values, changed));

    public virtual bool Equals(SettingsChange<TOwner>? other) =>
        other is not null && Equals(Values, other.Values) && Named.SetEquals(other.Named);

    public override int GetHashCode() => HashCode.Combine(Values, Named.Count);
}
