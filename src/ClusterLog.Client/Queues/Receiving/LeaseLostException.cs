using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>
/// Thrown when records cannot be settled because this client no longer holds their leases: the leases expired and other
/// workers received the records, or the records were already settled. All other records in the call were settled.
/// </summary>
public sealed class LeaseLostException : ClusterLogException
{
    /// <summary>Creates an exception that is not associated with a record.</summary>
    public LeaseLostException()
        : this("The lease on a record was lost.")
    {
    }

    /// <summary>Creates an exception that is not associated with a record.</summary>
    public LeaseLostException(string message)
        : this(message, null)
    {
    }

    /// <summary>Creates an exception that is not associated with a record.</summary>
    public LeaseLostException(string message, Exception? innerException)
        : base(ErrorCode.LeaseLost, message, innerException)
    {
    }

    /// <summary>Creates an exception for one or more records.</summary>
    public LeaseLostException(IReadOnlyList<LeasedRecord> records)
        : this(Describe(records))
    {
        Records = records;
    }

    /// <summary>The records whose leases were lost; empty if the exception is not associated with any.</summary>
    public IReadOnlyList<LeasedRecord> Records { get; } = [];

    private static string Describe(IReadOnlyList<LeasedRecord> records)
    {
        ArgumentNullException.ThrowIfNull(records);
        ArgumentOutOfRangeException.ThrowIfZero(records.Count, nameof(records));
        var first = records[0].Record;
        var others = records.Count > 1 ? $" (and {records.Count - 1} more)" : string.Empty;
        return $"The lease on offset {first.Offset} of {first.Partition}{others} was lost: "
            + "the record was redelivered or is already settled.";
    }
}
