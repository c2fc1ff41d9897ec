using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>Specifies what a consumer does when its offset is outside the partition's range.</summary>
public enum OffsetResetPolicy
{
    /// <summary>Fail with <see cref="ErrorCode.OffsetOutOfRange"/>.</summary>
    Fail = 0,

    /// <summary>Continue at the partition's first record.</summary>
    Earliest = 1,

    /// <summary>Continue after the partition's last record.</summary>
    Latest = 2,
}
