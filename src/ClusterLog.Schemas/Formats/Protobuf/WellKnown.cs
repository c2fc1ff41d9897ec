namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>The messages that have their own JSON form.</summary>
internal enum WellKnown
{
    None,
    Any,
    Timestamp,
    Duration,
    FieldMask,
    Value,

    /// <summary>Written as its only field: the wrappers, Struct and ListValue.</summary>
    Wrapper,
}
