namespace ClusterLog.Protocol.Links;

/// <summary>How much a <see cref="LinkFinding"/> matters.</summary>
public enum FindingSeverity : byte
{
    /// <summary>Nothing is lost.</summary>
    Info = 0,

    /// <summary>Something other than records is not copied, or behaves differently here.</summary>
    Warning = 1,

    /// <summary>Records are not copied, or could not be decoded here.</summary>
    Error = 2,
}
