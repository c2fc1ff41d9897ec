namespace ClusterLog.Protocol;

/// <summary>The answer to cancelling or rescheduling a delayed record. The numbers are on the wire.</summary>
public enum DelayOutcome : byte
{
    /// <summary>The topic stores no delayed record with this id. Nothing was changed.</summary>
    NotFound = 0,

    /// <summary>The record is cancelled, by this call or an earlier one. No worker will receive it.</summary>
    Cancelled = 1,

    /// <summary>The record is due at the new time.</summary>
    Rescheduled = 2,

    /// <summary>
    /// A subscription has already delivered, skipped or dropped the record, or it is deleted. Nothing was changed.
    /// </summary>
    TooLate = 3,
}
