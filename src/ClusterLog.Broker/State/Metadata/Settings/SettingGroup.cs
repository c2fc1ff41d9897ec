namespace ClusterLog.Broker.State.Metadata;

/// <summary>Settings that are stored together: either all of them are in the bytes, or none is.</summary>
internal sealed class SettingGroup<TOwner>(params SettingDescriptor<TOwner>[] settings)
{
    public SettingDescriptor<TOwner>[] Settings { get; } = settings;

    /// <summary>Whether they are an array of their own instead of fields of the outer array.</summary>
    public bool IsNested { get; init; }

    /// <summary>Whether a change that names none of them has one nil in place of the nested array.</summary>
    public bool IsNilIfUnchanged { get; init; }

    /// <summary>Whether a setting that has its default is stored as nil.</summary>
    public bool HasNilForDefault { get; init; }

    /// <summary>Whether changes have fields for them. Only brokers make a change of a read-only setting.</summary>
    public bool IsInChanges { get; init; } = !settings.All(static setting => setting.IsReadOnly);

    /// <summary>The number of fields that they take in the outer array.</summary>
    public int FieldCount => IsNested ? 1 : Settings.Length;
}
