namespace ClusterLog.Protocol.Schemas;

/// <summary>Which changes the registry or a subject accepts.</summary>
public enum SchemaMode : byte
{
    /// <summary>The registry assigns ids and checks compatibility. The default.</summary>
    ReadWrite = 0,

    /// <summary>Nothing can be registered, deleted or configured. A subject's own mode overrides it.</summary>
    ReadOnly = 1,

    /// <summary>Like <see cref="ReadOnly"/>, but as the global mode it overrides those of all subjects.</summary>
    ReadOnlyOverride = 2,

    /// <summary>For migration: each registration brings its id, and compatibility is not checked.</summary>
    Import = 3,
}
