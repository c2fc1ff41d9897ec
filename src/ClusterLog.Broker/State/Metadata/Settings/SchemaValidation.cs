namespace ClusterLog.Broker.State.Metadata;

/// <summary>How much of a produced key or value is checked against the registry. The numbers are stored.</summary>
internal enum SchemaValidation
{
    Off = 0,

    /// <summary>The schema id must be a version of the subject.</summary>
    Id = 1,

    /// <summary>The data must also match that schema.</summary>
    Payload = 2,
}
