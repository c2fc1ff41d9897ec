using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Schemas;

/// <summary>The configuration and mode of a subject or of the registry.</summary>
/// <param name="Subject">Empty for the registry.</param>
/// <param name="Mode">Nil if it is not set.</param>
[WireRecord]
internal sealed partial record SchemaSettings(string Subject, SchemaConfig Config, SchemaMode? Mode)
{
    public bool IsEmpty => Mode is null && Config == SchemaConfig.Empty;

    public static SchemaSettings None(string subject) => new(subject, SchemaConfig.Empty, null);
}

/// <summary>What a change does to the settings.</summary>
internal enum SchemaSettingsAction : byte
{
    /// <summary>Sets the values of the configuration that are not nil.</summary>
    UpdateConfig = 0,

    /// <summary>Removes the configuration.</summary>
    DeleteConfig = 1,

    /// <summary>Sets the mode; nil removes it.</summary>
    SetMode = 2,

    /// <summary>The same, but allows import mode where schemas exist.</summary>
    ForceMode = 3,
}
